#!/bin/sh
# User data for Amazon Linux 2023: names in .consul are asked of the client on this instance, all others as before.
dnf install --assumeyes --quiet unbound
cat >/etc/unbound/consul.conf <<'END'
server:
    interface: 127.0.0.1
    chroot: ""
    directory: ""
    module-config: iterator
    do-not-query-localhost: no
    unblock-lan-zones: yes
    cache-min-ttl: 1
    serve-expired: yes
    serve-expired-client-timeout: 200
    serve-expired-reply-ttl: 1
    serve-expired-ttl: 3600
    infra-host-ttl: 1
forward-zone:
    name: consul.
    forward-addr: 127.0.0.1@8600
END
