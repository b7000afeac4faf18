<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Parhelion manager</short>
  <description>The web page, the HTTP interface and the metrics of a cluster node, over HTTPS.</description>
  <port protocol="tcp" port="3000"/>
</service>
