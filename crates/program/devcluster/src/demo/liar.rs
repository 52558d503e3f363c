//! `bailiwick demo-liar`: an approver that sends wrong shares, to show that the recipient notices.
//!
//! It is an ordinary approver, except that each outgoing partial is replaced with random shares,
//! signed with the approver's identity key and encrypted to the recipient. This is the most that an
//! attacker who controls an approver's machine can do. It needs no other secret, and it cannot make
//! a record open to a wrong value.

use std::path::PathBuf;
use std::sync::Arc;

use bailiwick_casework::keys::RecipientCard;
use bailiwick_commands::serving::{self, ServiceOptions};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_envelope::release::{PartialBody, RecordValues, SealedPartial};
use bailiwick_envelope::request::Recipient;
use bailiwick_envelope::{Canonical, Encoder, SigningKey};
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_keyholder::{ApproverOptions, OutgoingPartial};
use bailiwick_threshold::hpke;
use bailiwick_types::Threshold;
use clap::Args;

/// `bailiwick demo-liar`.
#[derive(Clone, Debug, Args)]
pub struct LiarOptions {
    /// The service's options.
    #[command(flatten)]
    pub service: ServiceOptions,
    /// The card of the recipient that the wrong values are sealed to.
    #[arg(long, value_name = "FILE")]
    pub recipient: PathBuf,
}

/// The number of records for which the dishonest approver invents shares. It is more than any
/// request in the demonstration selects.
const INVENTED_RECORDS: u32 = 64;

/// Runs `bailiwick demo-liar`.
///
/// # Errors
/// Returns a [`Failure`] if the configuration, the key or the recipient's card cannot be read, or
/// the approver fails.
pub fn run(options: &LiarOptions) -> Result<(), Failure> {
    let config = serving::load(&options.service, ApproverConfig::load)?;
    let key = read_signing_key(&config.identity_key).for_file(&config.identity_key)?;
    let recipient = RecipientCard::load(&options.recipient)?;
    let lie = move |outgoing: OutgoingPartial| invent(&outgoing, &recipient, &key);
    let lies = ApproverOptions {
        tamper: Some(Arc::new(lie)),
    };
    serving::run("approver", &options.service, |stop| {
        bailiwick_review_routes::run(config, lies, stop)
    })
}

/// Returns a partial with random shares in place of the real ones: one for each record and each
/// session key that the approver has.
fn invent(outgoing: &OutgoingPartial, recipient: &Recipient, key: &SigningKey) -> SealedPartial {
    let place = outgoing.sealed.place;
    let threshold = Threshold::new(2, 3).expect("the development cluster's committees");
    let sets: Vec<_> = threshold
        .holder_sets()
        .into_iter()
        .filter(|set| set.contains(place.slot))
        .collect();
    let records = (0..outgoing.count.min(INVENTED_RECORDS)).map(|index| RecordValues {
        index,
        values: sets
            .iter()
            .map(|set| (*set, bailiwick_random::bytes()))
            .collect(),
    });

    let body = PartialBody {
        place,
        selection: outgoing.selection,
        roster: 0,
        records: records.collect(),
    };

    let mut plaintext = Encoder::new();
    plaintext.list(|e| body.encode(e)).bytes(&body.sign(key).0);
    match hpke::seal(
        &mut bailiwick_random::rng(),
        &recipient.key,
        &place.info(),
        plaintext.as_bytes(),
    ) {
        Ok(sealed) => SealedPartial { place, sealed },
        Err(_) => outgoing.sealed.clone(),
    }
}
