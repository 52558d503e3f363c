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
        dest: /etc/bailiwick/{{ credential_files[bailiwick_region] | default('bucket.credentials') }}
        owner: bailiwick
        mode: "0600"
      diff: false
      when: member_role == 'vault' and bailiwick_bucket_credentials is defined

    # The file `joined` holds the command that has succeeded. A service takes later bundles by itself, but a console gets
    # changed settings only from this command.
    - name: Run `node join`
      vars:
        has_console: "{{ bailiwick_console is defined and item.user is not defined }}"
        join: bailiwick node join --dir {{ item.folder }} {{ '--console ' ~ bailiwick_console | quote if has_console else '' }}
        done: "{{ join }} {{ hostvars[administrator].settings_digest if has_console else '' }}"
      ansible.builtin.shell: |
        set -e
        {% if item.user is defined %}
        {{ as_member }} sh -ec 'cat >$0.new; mv $0.new $0' {{ item.folder }}/organisation.bundle <{{ member_folder }}/organisation.bundle
        {% endif %}
        [ "$(cat {{ item.folder }}/joined 2>/dev/null)" = {{ done | quote }} ] && exit
        {{ as_member }} {{ join }} --code {{ hostvars[administrator].organisation_code }} --digest {{ hostvars[administrator].organisation_digest }}
        echo {{ done | quote }} | {{ as_member }} tee {{ item.folder }}/joined
      loop: "{{ members }}"
      loop_control:
        label: "{{ item.name }}"
      register: joining
      changed_when: joining.stdout | length > 0
