# The node names.  The first host of the play must reach the others under these names by ssh.
parhelion_nodes: "{{ ansible_play_hosts_all }}"
parhelion_name: cluster
# The networks of the interconnect, such as 10.1.0.0/24.  Empty: cluster create finds them.
parhelion_networks: []
# Systemd units to stop and disable, because the cluster runs their servers.
parhelion_disable: []
# A file from "cluster export --text", on the control machine.  Empty: the role leaves the configuration alone.
parhelion_configuration: ""
