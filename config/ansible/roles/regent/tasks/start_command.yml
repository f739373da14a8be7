---
# Commands that wait for other machines run as transient services. They outlive an interrupted play,
# and the next play continues with them.
- name: Create the directory for tokens and output
  ansible.builtin.file:
    path: "{{ regent_work }}"
    state: directory
    mode: "0700"

- name: Look for the service {{ regent_unit }}
  ansible.builtin.command: systemctl is-active regent-ansible-{{ regent_unit }}
  register: regent_unit_state
  changed_when: false
  failed_when: false

- name: Start the service {{ regent_unit }}
  when: regent_unit_state.stdout != 'active'
  block:
    - name: Forget an earlier failure
      ansible.builtin.command: systemctl reset-failed regent-ansible-{{ regent_unit }}
      when: regent_unit_state.stdout == 'failed'
      changed_when: true

    - name: Empty the output file
      ansible.builtin.copy:
        content: ""
        dest: "{{ regent_work }}/{{ regent_unit }}.log"
        mode: "0600"

    - name: Store the join token
      ansible.builtin.copy:
        content: "{{ regent_token }}"
        dest: "{{ regent_work }}/token"
        mode: "0600"
      no_log: true
      when: regent_token is defined

    - name: Run regent {{ regent_arguments | first }}
      ansible.builtin.command:
        argv: "{{ regent_wrapper + regent_arguments }}"
      vars:
        regent_wrapper:
          - systemd-run
          - --unit=regent-ansible-{{ regent_unit }}
          - --remain-after-exit
          - --property=StandardOutput=file:{{ regent_work }}/{{ regent_unit }}.log
          - /usr/bin/regent
      changed_when: true
