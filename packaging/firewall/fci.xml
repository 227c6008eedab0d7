<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>FCI</short>
  <description>The API, Raft, lease and HTTP ports of an FCI node. Its name server needs the service dns.</description>
  <port protocol="tcp" port="7400-7401"/>
  <port protocol="udp" port="7402"/>
  <port protocol="tcp" port="7403"/>
</service>
