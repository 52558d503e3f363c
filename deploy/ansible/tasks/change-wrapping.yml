# Moves an approver's keys to the key in `bailiwick_wrapping`, and leaves it stopped for apply-settings.yml.
# The configuration changes last, so that the next run resumes an interrupted one.
- name: Compare the wrapping key with the inventory
  ansible.builtin.command:
    argv: [grep, --quiet, --line-regexp, --fixed-strings, "{{ wrapping_line }}", "{{ service_config }}"]
  register: comparison
  changed_when: false
  failed_when: comparison.rc > 1

- name: Change the wrapping key
  when: comparison.rc == 1
  block:
    # An approver whose present key is lost must keep running, because it has its keys only in memory.
    - name: Ask the approver about its present key
      ansible.builtin.uri:
        url: "{{ ready_url }}"
        use_proxy: false
        return_content: true
      register: health
      failed_when: "'key rescue' in health.content | default('')"

    # After an interrupted change, the approver is down and its configuration still names the old key.
    - name: Check the present key's file
      ansible.builtin.command: bailiwick config check {{ service_config }}
      changed_when: false
      when: health.status != -1

    - name: Stop the approver, and wrap its keys
      block:
        - name: Stop the approver
          ansible.builtin.command: systemctl stop {{ service_unit }}
          changed_when: true

        # A token's files must belong to the service's user.
        - name: Run `key wrap`
          ansible.builtin.command: >-
            {{ as_service }} bailiwick key wrap --yes --data {{ approver_data }} --from-config {{ service_config }}
            {{ wrapping_options }}
          args: {chdir: "{{ service_config | dirname }}"}
          changed_when: true
      rescue:
        - name: Start the approver with its present key
          ansible.builtin.command: systemctl start {{ service_unit }}
          changed_when: true
          failed_when: false

        - name: Give up
          ansible.builtin.fail:
            msg: The change of the wrapping key has failed. Fix the cause above, and run this playbook again.

    - name: Name the new wrapping key
      ansible.builtin.lineinfile:
        path: "{{ service_config }}"
        regexp: ^wrapping *=
        line: "{{ wrapping_line }}"
        insertbefore: BOF
      register: new_wrapping
