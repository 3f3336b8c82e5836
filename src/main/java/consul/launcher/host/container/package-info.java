/// What the official image's docker-entrypoint.sh does before it starts Consul (docs/internals/contract.md):
/// reads the container's command, finds interface addresses, prepares and locks directories, chooses the user, and
/// writes `local.json` and the secrets.
@NullMarked
package consul.launcher.host.container;

import org.jspecify.annotations.NullMarked;
