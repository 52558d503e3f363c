//! Finds the login name of the person who runs a command, also after `sudo` or `su`.

/// The value of `loginuid` for a process that belongs to no login.
const NO_LOGIN: u32 = u32::MAX;

/// Returns the name under which the person logged in to this machine. The kernel's record of the
/// login is preferred, because the user cannot change it.
pub(crate) fn login_name() -> String {
    let users = std::fs::read_to_string("/etc/passwd").unwrap_or_default();
    std::fs::read_to_string("/proc/self/loginuid")
        .ok()
        .and_then(|text| text.trim().parse::<u32>().ok())
        .filter(|user| *user != NO_LOGIN)
        .map(|user| user_name_in_passwd(user, &users))
        .or_else(|| std::env::var("SUDO_USER").ok())
        .unwrap_or_else(|| user_name_in_passwd(rustix::process::getuid().as_raw(), &users))
}

/// Looks a user up in the text of `/etc/passwd`. A user who is not there is named by number.
fn user_name_in_passwd(user: u32, users: &str) -> String {
    let number = user.to_string();
    users
        .lines()
        .find(|line| line.split(':').nth(2) == Some(number.as_str()))
        .and_then(|line| line.split(':').next())
        .map_or_else(|| format!("uid {user}"), str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_user_is_named_by_the_list_of_users_or_by_number() {
        let users = "root:x:0:0::/root:/bin/sh\nada:x:1000:1001::/home/ada:/bin/sh\n";
        assert_eq!(user_name_in_passwd(1000, users), "ada");
        assert_eq!(user_name_in_passwd(1001, users), "uid 1001");
    }
}
