- name: A cluster of the hosts in the group "cluster"
  hosts: cluster
  gather_facts: false
  any_errors_fatal: true
  roles:
    - parhelion
