/// Tests of `terraform/forward-dns.sh`, the resolver on the clients' instances.
@NullMarked
package consul.launcher.dns;

import org.jspecify.annotations.NullMarked;
