"""Asks the instance's resolver for many addresses, each once. Prints "sent", and then how many it got.

Arguments: a key of MANNERS, the number of queries, the number of different names, and a name with {} for its number.
"""

import socket
import struct
import sys
import time
from collections.abc import Iterator

RESOLVER = ("169.254.172.1", 53)
PATIENCE_SECONDS = 20
SO_RCVBUFFORCE = 33

# RFC 1035, section 4.1.
RECURSION_DESIRED = 0x0100
ANSWER_COUNT = slice(6, 8)


def query(number: int, name: str) -> bytes:
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return struct.pack("!6H", number, RECURSION_DESIRED, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, 1, 1)


def connect(kind: socket.SocketKind = socket.SOCK_DGRAM) -> socket.socket:
    connection = socket.socket(type=kind)
    connection.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 32 << 20)
    connection.settimeout(PATIENCE_SECONDS)
    connection.connect(RESOLVER)
    return connection


def burst(queries: list[bytes]) -> Iterator[bytes]:
    """Sends all at once."""
    connection = connect()
    for each in queries:
        connection.send(each)
    return (connection.recv(512) for _ in queries)


def flood(queries: list[bytes]) -> Iterator[bytes]:
    """Sends as fast as the resolver reads. Its own answer for localhost shows that it has read all before."""
    connection, probe = connect(), connect()
    for number, each in enumerate(queries):
        connection.send(each)
        if number % 100 == 0:
            probe.send(query(0, "localhost"))
            probe.recv(512)
    return (connection.recv(512) for _ in queries)


def steady(queries: list[bytes]) -> Iterator[bytes]:
    """Sends 20 a second, from the moment that "sent" is printed."""
    for each in queries:
        yield from burst([each])
        time.sleep(1 / 20)


def tcp(queries: list[bytes]) -> Iterator[bytes]:
    """Sends each on a connection of its own, and keeps all of them open."""
    connections = [connect(socket.SOCK_STREAM) for _ in queries]
    for connection, each in zip(connections, queries, strict=True):
        connection.send(struct.pack("!H", len(each)) + each)
    return (connection.recv(512)[2:] for connection in connections)


MANNERS = {"burst": burst, "flood": flood, "steady": steady, "tcp": tcp}


def main(manner: str, count: str, names: str, pattern: str) -> None:
    answers = MANNERS[manner]([query(number, pattern.format(number % int(names))) for number in range(int(count))])
    print("sent", flush=True)
    resolved = 0
    try:
        for answer in answers:
            resolved += any(answer[ANSWER_COUNT])
    finally:
        print(resolved)


main(*sys.argv[1:])
