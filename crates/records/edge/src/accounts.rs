//! Applies the setting `opaque_accounts`, which refuses account ids that are easy to guess or to
//! mistake for something else. Without the setting, the edge stores them and warns once.

use std::sync::Once;

use bailiwick_api::edge::FieldError;
use bailiwick_types::account::{AccountError, canonical};

/// Checks whether a valid account id looks like a phone number, an IP address or a pattern, and
/// refuses it if the setting `opaque_accounts` is on.
pub(super) fn check(account: &str, must_be_opaque: bool) -> Result<(), FieldError> {
    static WARNED: Once = Once::new();
    match canonical(account) {
        Err(error) if must_be_opaque => {
            let message = format!("{error}, because this edge sets opaque_accounts");
            return Err(FieldError::new("account", error.code(), &message));
        }
        Err(AccountError::Number | AccountError::Address) => WARNED.call_once(|| {
            tracing::warn!(
                "an account id looks like a phone number or an IP address, so anyone with the \
                 pseudonym key can guess it; set opaque_accounts to refuse such ids"
            );
        }),
        _ => {}
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_setting_refuses_ids_that_look_like_something_else() {
        for (account, code) in [
            ("+4915112345678", "phone_number"),
            ("203.0.113.7", "ip_address"),
            ("who?", "wildcard"),
        ] {
            assert_eq!(check(account, false), Ok(()));
            assert_eq!(check(account, true).expect_err(account).code, code);
        }
        assert_eq!(check("account-4711", true), Ok(()));
    }
}
