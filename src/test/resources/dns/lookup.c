/* Resolves a name as applications do, for IPv4 and IPv6 together, and prints the first address or the kind of failure. */
#include <netdb.h>
#include <stdio.h>

int main(int argc, char **argv) {
    if (argc != 2) {
        return 64;
    }
    struct addrinfo *found;
    int failure = getaddrinfo(argv[1], NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &found);
    if (failure) {
        puts(failure == EAI_AGAIN ? "temporary failure" : "no such name");
        return 0;
    }
    char address[NI_MAXHOST];
    getnameinfo(found->ai_addr, found->ai_addrlen, address, sizeof address, NULL, 0, NI_NUMERICHOST);
    puts(address);
    return 0;
}
