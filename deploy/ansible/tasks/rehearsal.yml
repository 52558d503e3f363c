# Only the region that leads the directory backs it up, so every rehearsal may need every region's bucket.
- name: Copy the buckets' credentials
  vars:
    of_vaults: >-
      {{ groups.vault | map('extract', hostvars) | selectattr('bailiwick_region', 'eq', item.key)
         | map(attribute='bailiwick_bucket_credentials', default='') | first | default('') }}
    source: "{{ bailiwick_bucket_credentials | default('') if item.value == 'bucket.credentials' else of_vaults }}"
  ansible.builtin.copy:
    src: "{{ [inventory_dir, source] | path_join }}"
    dest: "{{ organisation_folder }}/{{ item.value }}"
    owner: bailiwick-org
    mode: "0600"
  diff: false
  loop: "{{ credential_files | dict2items }}"
  when: source | length > 0

- name: Rehearse a restore every week
  vars:
    unit: bailiwick-rehearsal@{{ item }}.timer
  ansible.builtin.shell: |
    set -e
    chown --no-dereference bailiwick-org {{ organisation_folder }}/backup.key
    systemctl is-enabled --quiet {{ unit }} || { systemctl enable --now {{ unit }} && echo started; }
  loop: "{{ [bailiwick_rehearsal] | flatten }}"
  register: timer
  changed_when: "'started' in timer.stdout"
