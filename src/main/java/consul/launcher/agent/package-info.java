/// Everything that knows Consul's own formats. `config` reads Consul's flags and configuration files, `command` builds
/// the command line of `consul agent`, `data` reads and writes the data directory, `api` is the client of the HTTP
/// API, and `servers` asks all servers by that API.
package consul.launcher.agent;
