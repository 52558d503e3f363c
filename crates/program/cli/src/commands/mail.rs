//! `bailiwick mail`: runs a desk's mail service until it is told to stop.

use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::runtime::{block_on, shutdown_token};
use bailiwick_keyholder::program::check_exit;
use bailiwick_mail::MailOptions;

pub(super) fn run(options: &MailOptions) -> Result<(), Failure> {
    block_on(async {
        let stop = shutdown_token(options.exit_with_parent);
        check_exit(
            "mail service",
            bailiwick_mail::run(options.clone(), stop).await,
        )
    })
}
