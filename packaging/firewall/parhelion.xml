<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Parhelion</short>
  <description>Ports that the nodes of a cluster need between each other on the interconnect: beats (lease), corosync, tunnels between subnets, lists of connections, pmfadm -h, cluster file systems.</description>
  <port protocol="udp" port="5404-5414"/>
  <port protocol="tcp" port="6487"/>
  <port protocol="tcp" port="7500-7699"/>
</service>
