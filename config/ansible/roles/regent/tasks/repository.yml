---
# The key comes from the control machine, so a web server that was broken into cannot replace it.
- name: Install Regent from its repository on Debian and Ubuntu
  when: ansible_facts.os_family == 'Debian'
  block:
    - name: Copy the repository's key for apt
      ansible.builtin.copy:
        src: "{{ regent_repository_key }}"
        dest: /usr/share/keyrings/regent.asc
        mode: "0644"

    - name: Add the apt repository
      ansible.builtin.copy:
        content: |
          deb [signed-by=/usr/share/keyrings/regent.asc] {{ regent_repository }}/apt ./
        dest: /etc/apt/sources.list.d/regent.list
        mode: "0644"

    - name: Install Regent with apt
      ansible.builtin.apt:
        name: regent
        update_cache: true

- name: Install Regent from its repository on the Red Hat family
  when: ansible_facts.os_family == 'RedHat'
  block:
    - name: Copy the repository's key for dnf
      ansible.builtin.copy:
        src: "{{ regent_repository_key }}"
        dest: /etc/pki/rpm-gpg/regent.asc
        mode: "0644"

    - name: Add the RPM repository
      ansible.builtin.yum_repository:
        name: regent
        description: Regent
        baseurl: "{{ regent_repository }}/rpm"
        gpgkey: file:///etc/pki/rpm-gpg/regent.asc
        gpgcheck: true
        repo_gpgcheck: true
        skip_if_unavailable: false

    - name: Install Regent with dnf
      ansible.builtin.dnf:
        name: regent
