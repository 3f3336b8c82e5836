#!/bin/sh
# User data for Amazon Linux 2023: names in .consul are asked of the client on this instance, all others as before.
set -e

dnf install --assumeyes --quiet dnsmasq
cat >/etc/dnsmasq.d/consul.conf <<'END'
server=/consul/127.0.0.1#8600
resolv-file=/run/systemd/resolve/resolv.conf
END
systemctl enable --now dnsmasq

# The VPC's resolver stays as the second one, for containers that can't reach the instance's loopback.
{
    echo 'nameserver 127.0.0.1'
    cat /run/systemd/resolve/resolv.conf
} >/etc/resolv.conf.consul
mv /etc/resolv.conf.consul /etc/resolv.conf
