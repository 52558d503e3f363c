//! Commands that link a jurisdiction's partitions (docs/decisions/0008-partitions.md). Other
//! partitions copy settings and certificates from the home group, and the home group logs the roots
//! of their logs.
//!
//! No group reads another group's state. Data passes between them only in commands.

pub(crate) mod growth;
pub(crate) mod part_evidence;
pub(crate) mod proofs;
pub(crate) mod signed_holds;

use std::collections::BTreeSet;

use bailiwick_envelope::certificate::KeyCertificate;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::partition::{HomeState, PARTITIONS};
use bailiwick_types::Timestamp;

use crate::administration::enrolment::{self, Kind};
use crate::administration::{freeze, root};
use crate::compat::Feature;
use crate::keys::{certificates, succession};
use crate::machine::{Machine, Stop, check_text};
use crate::outcome::Outcome;
use crate::partitioning::{self, OUTRANKS_FOR, PartitioningRow, check_not_home};
use crate::period_end;
use crate::rejection::{CertificateRejection, EnrolmentRejection, PartitionRejection, TextField};
use crate::state::rows::{read, write};
use crate::state::tables::{ERASURES, MIRRORED_AT, PARTITIONING};

/// Sets the number of partitions. This is allowed once, before the first session.
pub(crate) fn set_count(machine: &mut Machine<'_>, count: u16) -> Result<Outcome, Stop> {
    let row: Option<PartitioningRow> = read(machine.reader(), PARTITIONING, &[])?;
    let shard = machine.state.shard;
    match row {
        Some(row) if row.count == count => return Ok(Outcome::Accepted),
        None if machine.state.sessions == 0
            && (2..=PARTITIONS).contains(&count)
            && shard.partition < count => {}
        _ => return Err(PartitionRejection::Count { count }.into()),
    }

    let row = PartitioningRow {
        count,
        home_leaves: 0,
    };
    write(machine.store, PARTITIONING, &[], &row)?;
    machine.log(LeafContent::Partitions { count })?;
    Ok(Outcome::Accepted)
}

/// Copies the enrolled services and the freeze from the home group. State that is older than the
/// last copy is ignored for [`OUTRANKS_FOR`].
pub(crate) fn mirror(machine: &mut Machine<'_>, home: HomeState) -> Result<Outcome, Stop> {
    let mut row = check_not_home(machine)?;
    let limit = enrolment::ENROLLED_OF_A_KIND;
    if home.edges.len() > limit || home.intakes.len() > limit {
        return Err(EnrolmentRejection::TooMany { limit }.into());
    }
    if let Some((reason, _)) = &home.frozen {
        check_text(TextField::Reason, reason)?;
    }

    let mut is_outdated = home.leaves < row.home_leaves;
    if machine.has(Feature::ExpiringHomeMessages)? {
        let copied_at: Option<Timestamp> = read(machine.reader(), MIRRORED_AT, &[])?;
        is_outdated &= copied_at.is_none_or(|at| machine.stamp < at.plus(OUTRANKS_FOR));
        if !is_outdated && home.frozen.is_none() {
            proofs::spend_unfreeze(machine)?;
        }

        // A copy from before this feature has no time, so its ten minutes start now.
        if !is_outdated || copied_at.is_none() {
            write(machine.store, MIRRORED_AT, &[], &machine.stamp)?;
        }
    }

    if is_outdated {
        return Ok(Outcome::Accepted);
    }

    row.home_leaves = home.leaves;
    write(machine.store, PARTITIONING, &[], &row)?;

    let edges: BTreeSet<_> = home.edges.iter().map(|(name, _)| name.clone()).collect();
    let intakes: BTreeSet<_> = home.intakes.iter().cloned().collect();

    // Revoke first, so that the number of enrolments never exceeds the limit.
    for enrolled in enrolment::all_enrolments(machine.reader())? {
        match enrolled {
            Enrolment::Edge { name, .. } if !edges.contains(&name) => {
                enrolment::revoke(machine, Kind::Edge, name)?;
            }
            Enrolment::Intake { name } if !intakes.contains(&name) => {
                enrolment::revoke(machine, Kind::Intake, name)?;
            }
            _ => {}
        }
    }

    // These were enrolled before the home group froze, so a freeze here must not block them.
    let frozen = machine.state.frozen.take();
    for (name, key) in home.edges {
        enrolment::enrol(machine, Kind::Edge, Enrolment::Edge { name, key })?;
    }

    for name in home.intakes {
        enrolment::enrol(machine, Kind::Intake, Enrolment::Intake { name })?;
    }

    machine.state.frozen = frozen;
    match home.frozen {
        Some((reason, by)) => {
            machine.by = by;
            proofs::note_freeze(machine)?;
            freeze::freeze(machine, reason)
        }
        None => freeze::unfreeze(machine),
    }
}

/// Installs a certificate that the home group has made valid.
pub(crate) fn install(
    machine: &mut Machine<'_>,
    certificate: KeyCertificate,
) -> Result<Outcome, Stop> {
    check_not_home(machine)?;
    let id = certificate.body.id();
    if let Some(known) = certificates::by_id(machine.reader(), &id)? {
        return Ok(Outcome::CertificateValid {
            certificate: id,
            leaf_index: known.leaf_index,
        });
    }

    let invalid = |reason: String| CertificateRejection::Body { reason };
    if certificate.body.jurisdiction != machine.state.shard.jurisdiction {
        return Err(invalid("certificate.jurisdiction: another one".to_owned()).into());
    }

    certificate
        .body
        .check()
        .map_err(|error| invalid(error.to_string()))?;

    let absent = certificate
        .absent_members()
        .map_err(|error| invalid(error.to_string()))?;
    if let Some((role, slot)) = absent.first()
        && !machine.has(Feature::KeyReserves)?
    {
        return Err(invalid(format!("{role} slot {slot} did not sign this certificate")).into());
    }

    let added_at = partitioning::added_at(machine)?;

    // An added partition starts with the whole history, which may be older than the rule of
    // succession.
    if added_at.is_none() || root::root(machine.reader())?.is_some() {
        succession::check_certificate(machine, &certificate.body, &absent)?;
    }

    // The home group has already checked the limit. It is checked here too while there are no rows
    // about a period's end, so that stored commands replay with the same result.
    if machine.store.last(ERASURES)?.is_none() {
        certificates::check_live(machine, &certificate.body.periods)?;
    }

    let first = machine.state.periods + 1;
    let leaf_index = certificates::install(machine, id, certificate)?;
    if let Some(added_at) = added_at {
        for number in first..=machine.state.periods {
            if certificates::period(machine.reader(), number)?.not_after <= added_at {
                period_end::end_unused(machine, number)?;
            }
        }
    }

    Ok(Outcome::CertificateValid {
        certificate: id,
        leaf_index,
    })
}
