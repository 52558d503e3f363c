//! `bailiwick log open|show`: writes a request's audit log leaves to a file that anyone can verify,
//! and displays such a file. This is possible once the gag order has ended.
//! `bailiwick_client::opened` defines what the file proves.

use std::io::Write;
use std::path::Path;

use bailiwick_client::TrustFile;
use bailiwick_client::opened::{OpenedRequest, open_request};
use bailiwick_client::receipt::{ReceiptError, WrongReceipt};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_service::failure::ToFailure;
use bailiwick_types::{Jurisdiction, RequestId};

use super::{leaf_lines, print};
use crate::caller::Caller;
use crate::connect::check_reads_log;
use crate::output::Output;
use crate::receipt::{invalid_file, receipt_failure};

/// Writes a request's leaves to a new file, and shows them.
///
/// # Errors
/// [`Failure`] when the log is invalid, or the request has no `notice-settled` statement yet.
pub async fn open(
    caller: &Caller,
    which: (Jurisdiction, RequestId),
    out: &Path,
) -> Result<(), Failure> {
    check_reads_log(&caller.profile, "could not read the log")?;
    let trust = caller.profile.trust_file()?;
    let opened =
        open_request(&caller.cluster, &trust, which)
            .await
            .map_err(|error| match &error {
                ReceiptError::Audit(audit) => audit.to_failure("could not read the log"),
                ReceiptError::Wrong(WrongReceipt::Missing(_)) => Failure::refused(
                    format!("the log has nothing public about {}", which.1),
                    error.to_string(),
                    "once the users have been told, or the gag order has ended, run `bailiwick \
                     request state REQUEST notice-settled`",
                ),
                ReceiptError::NoNotice(_) => Failure::refused(
                    format!("{} may not be published", which.1),
                    "the secrecy of its order has been extended".to_owned(),
                    "run this again after the time that `bailiwick request show REQUEST` gives",
                ),
                _ => receipt_failure(&error),
            })?;

    let mut file = std::fs::File::create_new(out).for_file(out)?;
    file.write_all(opened.to_text().as_bytes()).for_file(out)?;
    show(out, &trust, caller.output)
}

/// Verifies and shows a file that `log open` wrote, offline.
///
/// # Errors
/// Returns a [`Failure`] (refused) that says why the file is invalid.
pub fn show(file: &Path, trust: &TrustFile, output: Output) -> Result<(), Failure> {
    let text = std::fs::read_to_string(file).for_file(file)?;
    let leaves = OpenedRequest::parse(&text)
        .and_then(|opened| opened.verify(trust))
        .map_err(|error| invalid_file("could not verify the file", &error))?;
    print(&leaf_lines(&leaves), output);
    Ok(())
}
