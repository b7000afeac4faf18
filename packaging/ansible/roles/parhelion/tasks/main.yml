# Both commands act on the whole cluster, so they run on one host.  In check mode they get --dry-run.
- name: Create the cluster
  ansible.builtin.command:
    argv: >-
      {{ ['/usr/cluster/bin/cluster', 'create', '--json', '--nodes', parhelion_nodes | join(',')]
         + (['--networks', parhelion_networks | join(',')] if parhelion_networks else [])
         + (['--disable', parhelion_disable | join(',')] if parhelion_disable else [])
         + (['--dry-run'] if ansible_check_mode else [])
         + ['--', parhelion_name] }}
  register: parhelion_created
  changed_when: parhelion_created.rc == 0 and (parhelion_created.stdout | from_json).changed
  check_mode: false
  run_once: true

# In check mode a cluster that is still to be created cannot be compared with the file.
- name: Make the configuration equal to the file
  ansible.builtin.command:
    argv: >-
      {{ ['/usr/cluster/bin/cluster', 'apply', '--exact', '--json']
         + (['--dry-run'] if ansible_check_mode else []) + ['-'] }}
    stdin: "{{ lookup('ansible.builtin.file', parhelion_configuration) }}"
  register: parhelion_applied
  changed_when: parhelion_applied.rc == 0 and (parhelion_applied.stdout | from_json).changed
  when: parhelion_configuration | length > 0 and not (ansible_check_mode and parhelion_created.changed)
  check_mode: false
  run_once: true
