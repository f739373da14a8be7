---
# Join tokens pass through this directory. Only root can read it, and it is in memory.
regent_work: /run/regent-ansible
regent_retries: "{{ regent_wait_seconds | int // 2 }}"
regent_is_data_node: "{{ inventory_hostname in groups.regent_data }}"
regent_own_options: >-
  {{ ['--name', regent_node_name]
     + (['--host', regent_address] if regent_address else [])
     + (['--zone', regent_zone | string] if regent_zone | string else [])
     + (['--yes'] + regent_setup_options if regent_is_data_node else []) }}
regent_status: "{{ regent_status_command.stdout | from_json }}"
regent_is_primary: "{{ regent_status.primary == regent_node_name }}"
