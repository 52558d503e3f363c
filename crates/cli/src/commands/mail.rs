//! `bailiwick mail`: runs a desk's mail service until it is told to stop.

use bailiwick_commands::runtime::{block_on, shutdown_token};
use bailiwick_commands::serving::check_exit;
use bailiwick_mail::MailOptions;
use bailiwick_service::failure::Failure;

pub(super) fn run(options: &MailOptions) -> Result<(), Failure> {
    block_on(async {
        let stop = shutdown_token(options.exit_with_parent);
        check_exit(
            "mail service",
            bailiwick_mail::run(options.clone(), stop).await,
        )
    })
}
