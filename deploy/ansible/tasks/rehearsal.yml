- name: Copy the bucket's credentials
  ansible.builtin.copy:
    src: "{{ [inventory_dir, bailiwick_bucket_credentials] | path_join }}"
    dest: "{{ organisation_folder }}/bucket.credentials"
    owner: bailiwick-org
    mode: "0600"
  diff: false
  when: bailiwick_bucket_credentials is defined

- name: Rehearse a restore every week
  vars:
    unit: bailiwick-rehearsal@{{ bailiwick_rehearsal }}.timer
  ansible.builtin.shell: |
    set -e
    chown --no-dereference bailiwick-org {{ organisation_folder }}/backup.key
    systemctl is-enabled --quiet {{ unit }} || { systemctl enable --now {{ unit }} && echo started; }
  register: timer
  changed_when: "'started' in timer.stdout"
