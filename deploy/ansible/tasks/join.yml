- name: Give the machine its files, and join
  become: "{{ not is_person }}"
  block:
    - name: Copy the bundle
      ansible.builtin.copy:
        src: "{{ exchange }}/out/{{ bailiwick_organisation }}.bundle"
        dest: "{{ member_folder }}/organisation.bundle"
        mode: "0644"

    - name: Copy the region's backup key
      vars:
        writer: "{{ hostvars[administrator].backup_writers.results | selectattr('item', 'eq', bailiwick_region) | first }}"
      ansible.builtin.copy:
        content: "{{ writer.content | b64decode }}"
        dest: /etc/bailiwick/{{ backup_keys[bailiwick_region] }}.writer
        owner: bailiwick
        mode: "0600"
      no_log: true
      when: member_role == 'vault' and bailiwick_region in backup_keys

    - name: Copy the bucket's credentials
      ansible.builtin.copy:
        src: "{{ [inventory_dir, bailiwick_bucket_credentials] | path_join }}"
        dest: /etc/bailiwick/bucket.credentials
        owner: bailiwick
        mode: "0600"
      diff: false
      when: member_role == 'vault' and bailiwick_bucket_credentials is defined

    # The file `joined` holds the command that has succeeded. A service takes later bundles by itself.
    - name: Run `node join`
      vars:
        join: >-
          bailiwick node join --dir {{ member_folder }} {{ '--start' if starts | default(not is_person) else '' }}
          {{ '--console ' ~ bailiwick_console | quote if bailiwick_console is defined else '' }}
      ansible.builtin.shell: |
        [ "$(cat {{ member_folder }}/joined 2>/dev/null)" = {{ join | quote }} ] && exit
        {{ join }} --code {{ hostvars[administrator].organisation_code }} --digest {{ hostvars[administrator].organisation_digest }} &&
          echo {{ join | quote }} >{{ member_folder }}/joined
      register: joining
      changed_when: joining.stdout | length > 0
