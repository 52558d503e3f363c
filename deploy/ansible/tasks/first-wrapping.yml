# An approver that has never run has no keys yet, so its configuration is all that changes.
- name: Check the kind of wrapping key
  ansible.builtin.assert:
    that: bailiwick_wrapping is mapping and bailiwick_wrapping | list in [['key-file'], ['passphrase-file'], ['pkcs11']]
    fail_msg: bailiwick_wrapping must have exactly one of key-file, passphrase-file and pkcs11.
    quiet: true

- name: Look for wrapped keys
  ansible.builtin.stat:
    path: "{{ approver_data }}/wrapping"
  register: wrapped_keys

- name: Name the first wrapping key
  ansible.builtin.lineinfile:
    path: "{{ service_config }}"
    regexp: ^wrapping *=
    line: "{{ wrapping_line }}"
    insertbefore: BOF
  when: not wrapped_keys.stat.exists
