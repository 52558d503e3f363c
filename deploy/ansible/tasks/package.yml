# Installs `bailiwick_package`. Only an upgrade replaces an installed version, because it restarts the machines in order.
- name: Install the Debian package
  become: true
  when: bailiwick_package | default('') | length > 0
  block:
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ [inventory_dir, bailiwick_package] | path_join }}"
        dest: /var/cache/bailiwick.deb
        mode: "0644"
        force: "{{ replaces_installed }}"

    - name: Look for an installed program
      ansible.builtin.stat:
        path: /usr/bin/bailiwick
        get_checksum: false
      register: program

    - name: Run apt
      ansible.builtin.apt:
        deb: /var/cache/bailiwick.deb
      when: replaces_installed or not program.stat.exists
