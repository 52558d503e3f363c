//! Runs a call through the edge's steps from its JSON body to a block's wire form, without vaults.

use std::path::Path;
use std::time::Duration;

use bailiwick_api::number_rows::rival_numbers;
use bailiwick_client::normalise::Unserved;
use bailiwick_envelope::block::SealedBlock;
use bailiwick_envelope::certificate::{
    CertificateBody, Committee, KeyCertificate, Member, MemberSignature, Period, TrustRoster,
};
use bailiwick_envelope::details::AccountPadding;
use bailiwick_envelope::ending::EndingKind;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::proposal::{KeptDays, RetentionTerms};
use bailiwick_envelope::{IdentityKey, SUITE, SigningKey};
use bailiwick_testkit::parties::{france, name, trusted};
use bailiwick_threshold::{
    BlockRecord, DecapsulationKey, Identifier, Sealer, SessionParameters, open_searchable_session,
    pseudonym,
};
use bailiwick_types::{RecordId, Role, Slot, Threshold};
use serde_json::json;

use super::*;
use crate::endings::kind_of;
use crate::ingest::read_events;
use crate::number_rows::Translation;
use crate::tests::start_edge;

const RECORDS: usize = 1000;

/// Starts an edge from the sample files, with searches in France. It knows no vault, and its
/// background tasks never run.
fn sample_edge(folder: &Path) -> anyhow::Result<Edge> {
    let runtime = tokio::runtime::Builder::new_current_thread().build()?;
    let _entered = runtime.enter();
    start_edge(folder, Vec::new())
}

/// Opens a searchable session for two committees of three.
fn sealer() -> anyhow::Result<Sealer> {
    let seed =
        |kind: u8, role: Role, slot: Slot| [kind * 64 + role.code() * 16 + slot.number(); 32];
    let signing_key = |kind, role, slot| SigningKey::from_bytes(&seed(kind, role, slot));
    let public_key = |kind, role, slot| {
        DecapsulationKey::from_bytes(&seed(kind, role, slot)).encapsulation_key()
    };

    let threshold = Threshold::new(2, 3)?;
    let committee = |role: Role| {
        let member = |slot: Slot| Member {
            slot,
            organisation: name(&format!("{role}-organisation-{slot}")),
            name: name(&format!("{role}-{slot}")),
            identity: IdentityKey::of(&signing_key(0, role, slot)),
            reviewers: vec![IdentityKey::of(&signing_key(1, role, slot))],
            documents: public_key(0, role, slot),
            periods: vec![public_key(1, role, slot)],
        };

        let members = threshold.slots().map(member).collect();
        Committee { threshold, members }
    };

    let now = clock::now();
    let day = Duration::from_hours(24);
    let period = Period {
        not_before: now,
        not_after: now.plus(day),
        erase_by: now.plus(day * 30),
    };
    let body = CertificateBody {
        suite: SUITE,
        jurisdiction: france(),
        not_before: period.not_before,
        not_after: period.not_after,
        periods: vec![period],
        workflow: committee(Role::Workflow),
        legal_review: committee(Role::LegalReview),
    };

    let roster = TrustRoster {
        workflow: trusted(&body.workflow),
        legal_review: trusted(&body.legal_review),
    };
    let sign = |(role, member): (Role, &Member)| MemberSignature {
        role,
        slot: member.slot,
        signature: body.sign(&signing_key(0, role, member.slot)),
    };
    let signatures = body.members().map(sign).collect();
    let parameters = SessionParameters {
        certificate: &KeyCertificate { body, signatures }.verify(&roster)?,
        period: 0,
        high_water: None,
        shard: ShardId::home(france()),
        edge: name("edge-1"),
        edge_key: &SigningKey::from_bytes(&[7; 32]),
        now,
        lifetime: Duration::from_hours(1),
        max_block: 8,
    };
    Ok(open_searchable_session(&mut bailiwick_random::rng(), parameters)?.1)
}

/// Returns a call with five addresses for each phone number, as the benchmark sends it.
fn production_body() -> String {
    let now = clock::now();
    let record = |index: usize| {
        let content = match index % 6 {
            0 => format!(r#""phone":{{"number":"+3361234{index:04}","confirmed_at":"{now}"}}"#),
            kind => {
                let address = if kind < 3 {
                    format!("2a01:cb00::{index}")
                } else {
                    format!("80.1.{}.{}", index / 250, index % 250)
                };
                let login = r#""port":51234,"transport":"tcp","event":"login""#;
                format!(r#""ip":{{"address":"{address}",{login},"seen_at":"{now}"}}"#)
            }
        };

        format!(r#"{{"account":"account-{index}","residence":"FR",{content}}}"#)
    };

    let records: Vec<String> = (0..RECORDS).map(record).collect();
    format!(r#"{{"records":[{}]}}"#, records.join(","))
}

fn prepare(edge: &Edge, records: Vec<Admission>) -> PreparedCall {
    let choice = KeyChoice {
        newest: 1,
        stored: 1,
    };
    let keys = records.iter().flatten().map(|_| Ok(choice)).collect();
    edge.prepare(records, keys)
}

fn seal(sealer: &mut Sealer, call: &PreparedCall) -> Vec<u8> {
    let mut records = Vec::with_capacity(call.records.len());
    records.extend(call.records.iter().map(|prepared| BlockRecord {
        record: &prepared.record,
        identifier: prepared.identifier,
        account: prepared.account.as_deref().map(String::as_str),
    }));
    let block = sealer.seal_to_wire(&records, AccountPadding::Short, 1, clock::now());
    block.expect("valid records").bytes
}

#[test]
fn a_record_costs_at_most_three_allocations_on_both_routes() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let mut sealer = sealer()?;
    let backend = name("backend-1");
    let body = production_body();

    // The first phone number compiles its country's numbering plan.
    edge.validate_batch(&backend, body.as_bytes())?;
    for is_ingested in [false, true] {
        let mut wire = Vec::new();
        let allocations = allocation_counter::measure(|| {
            let records = if is_ingested {
                let events = read_events(&edge, &backend, body.as_bytes()).expect("few enough");
                events
                    .records
                    .into_iter()
                    .map(|(_, record)| Ok(record))
                    .collect()
            } else {
                let records = edge.validate_batch(&backend, body.as_bytes());
                records.expect("a valid call")
            };

            wire = seal(&mut sealer, &prepare(&edge, records));
        });

        let sealed = SealedBlock::from_wire(&wire)?.records;
        assert_eq!(sealed.len(), RECORDS);
        assert!(sealed.iter().all(|record| record.details().is_some()));

        let count = allocations.count_total;
        assert!(count <= 3 * RECORDS as u64, "{count} allocations");
    }

    Ok(())
}

/// Each value is compared with its definition for a single record. Invalid records lie in between,
/// so that a value that slipped to its neighbour would show.
#[test]
fn every_record_of_a_call_gets_its_own_values() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let body = production_body().replace(r#"7","residence":"FR""#, r#"7","residence":"XX""#);
    let validate = || edge.validate_batch(&name("backend-1"), body.as_bytes());
    let call = prepare(&edge, validate()?);
    let given = validate()?;
    assert_eq!(call.records.len(), RECORDS / 10 * 9);

    let key = &edge.custodies[&france()].pseudonym_key;
    let record_key = &edge.record_key;
    for (place, prepared) in call.places.iter().zip(&call.records) {
        let record = &given[*place].as_ref().map_err(Clone::clone)?.record;
        let id = prepared.record.record;
        assert_eq!(call.results[*place].id, Some(format_record_id(&id)));
        assert_eq!(prepared.record.subject, pseudonym(key, &record.account));
        assert_eq!(prepared.record.plaintext, record.plaintext);
        assert_eq!(prepared.rank, record_key.rank_of(&prepared.record));

        let identifier = Identifier::from_plaintext(&record.plaintext).pseudonym(key);
        assert_eq!(prepared.identifier, Some(identifier));
        assert_eq!(prepared.account.as_ref(), Some(&record.account));
    }

    Ok(())
}

/// Otherwise the former jurisdiction would go on naming the account as the holder of its old
/// number.
#[test]
fn a_number_that_is_too_old_still_ends_the_one_in_its_former_custody() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let mut edge = sample_edge(folder.path())?;
    edge.rules.served.insert("DE".parse()?);

    let body = br#"{"records":[
        {"account":"a","phone":{"number":"+33612345671","confirmed_at":"1600000000"},"former_custody":"DE"},
        {"account":"a","phone":{"number":"+33612345672","confirmed_at":"1650000000"}}
    ]}"#;

    let kept = KeptDays { min: 0, max: 30 };
    for keeps_numbers_in_use in [false, true] {
        let terms = RetentionTerms {
            ip: kept,
            phone: kept,
            keeps_numbers_in_use,
        };

        let records = edge.validate_batch(&name("backend-1"), body)?;
        let admitted = Admissions::new(records, &[(france(), terms)].into(), clock::now());
        let is_accepted: Vec<bool> = admitted.records.iter().map(Result::is_ok).collect();
        assert_eq!(is_accepted, [false, keeps_numbers_in_use]);

        let [(0, ending)] = &admitted.former_endings[..] else {
            anyhow::bail!("the first number has no ending");
        };
        assert_eq!(ending.custody.as_str(), "DE");
    }

    Ok(())
}

#[test]
fn a_single_jurisdiction_keeps_a_foreign_number_that_has_no_residence() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let mut edge = sample_edge(folder.path())?;
    let custody = |edge: &Edge, residence: &str| {
        let number = r#""number":"+442079460001""#;
        let at = "1700000000";
        let record = format!(
            r#"{{"records":[{{"account":"a",{residence}"phone":{{{number},"confirmed_at":{at}}}}}]}}"#
        );
        let record = edge.validate_batch(&name("backend-1"), record.as_bytes())?;
        let custody = record
            .iter()
            .flatten()
            .next()
            .map(|valid| valid.record.custody);

        let ending = format!(r#"{{"account":"a",{residence}{number},"ended_at":{at}}}"#);
        let ending = bailiwick_client::normalise::parse_ending(ending.as_bytes())?;
        assert_eq!(
            edge.check_ending(Ok(ending)).custody,
            custody,
            "{residence}"
        );
        anyhow::Ok(custody)
    };

    edge.config.store_foreign_numbers = false;
    assert_eq!(custody(&edge, "")?, None);
    edge.config.store_foreign_numbers = true;
    assert_eq!(custody(&edge, "")?, Some(france()));
    assert_eq!(custody(&edge, r#""residence":"GB","#)?, None);

    edge.rules.served.insert("DE".parse()?);
    assert_eq!(custody(&edge, "")?, None);
    Ok(())
}

/// Returns all that the vaults and the outbox get of one number or login, with zeros for its
/// commitment, ciphertext, token and details. Those are computed under the committees' keys.
fn stored_in_clear(edge: &Edge, id: &str, value: &str) -> anyhow::Result<impl PartialEq + use<>> {
    // A UUID has another letter case, which is told of each number.
    const ACCOUNT: &str = "7c9e6679-7425-40de-944b-e07fc1f90ae7";
    let content = if value.starts_with('+') {
        format!(r#""phone":{{"number":"{value}","confirmed_at":"1700000000"}}"#)
    } else {
        format!(r#""ip":{{"address":"{value}","seen_at":"1700000000"}}"#)
    };

    let body = format!(r#"{{"records":[{{"id":"{id}","account":"{ACCOUNT}",{content}}}]}}"#);
    let validate = || edge.validate_batch(&name("backend-1"), body.as_bytes());
    let call = prepare(edge, validate()?);
    let refused = validate()?.remove(0)?;
    let if_too_old = edge.confirmations_for_places(&event(&refused), None);
    assert!(!if_too_old.is_empty());

    let mut row = SealedBlock::from_wire(&seal(&mut sealer()?, &call))?
        .records
        .remove(0);
    row.alpha.0.fill(0);
    row.ciphertext.fill(0);

    let record = &call.records[0];
    Ok((
        row,
        record.shard,
        record.rank,
        serde_json::to_string(&(&call.confirmations, if_too_old))?,
    ))
}

/// The holder of an edge's keys can run the edge on a guess, and compare the result with a vault's
/// disk.
#[test]
fn an_edges_keys_cannot_tell_values_apart() -> anyhow::Result<()> {
    const ID: &str = "0e3f5a1c-9d2b-4c6e-8f70-123456789abc";
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let stored = |id, value| stored_in_clear(&edge, id, value);
    for (real, guess) in [
        ("80.1.2.3:40001", "80.1.2.4:40001"),
        ("80.1.2.3:40001", "80.1.2.3:40002"),
        ("80.1.2.3:40001", "80.1.2.3"),
        ("80.1.2.3:40001", "[2a01:cb00::7]:443"),
        ("+33612345671", "+33798765432"),
    ] {
        assert!(stored(ID, real)? == stored(ID, guess)?, "{guess}");

        // Without an id, not even the right guess gives the stored values.
        for no_id in ["", "NULL"] {
            assert!(stored(no_id, real)? != stored(no_id, real)?, "{real}");
        }
    }

    Ok(())
}

/// Translates one row of `POST /v1/numbers`, which has these fields beside its residence.
fn translate(edge: &Edge, fields: &str) -> anyhow::Result<Translation> {
    let body = format!(r#"{{"numbers":[{{"residence":"FR",{fields}}}]}}"#);
    Ok(edge.translate_rows(&name("backend-1"), body.as_bytes())?)
}

/// The account is a UUID, whose other case hears of the number.
#[test]
fn the_id_of_a_row_depends_only_on_its_account_and_time() -> anyhow::Result<()> {
    const ACCOUNT: &str = "7c9e6679-7425-40de-944b-e07fc1f90ae7";
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let stored = |account: &str, number: &str, since: &str| {
        let fields = format!(r#""account":"{account}","number":"{number}","since":"{since}""#);
        let (_, record) = translate(&edge, &fields)?.records.remove(0);
        let call = prepare(&edge, vec![record]);
        let prepared = &call.records[0];

        let confirmations = serde_json::to_string(&call.confirmations)?;
        anyhow::Ok((prepared.record.record, confirmations))
    };

    let real = "+33612345671";
    let since = "2026-01-02T03:04:05Z";
    let first = stored(ACCOUNT, real, since)?;
    assert_eq!(first, stored(ACCOUNT, "+33798765432", since)?);
    assert_eq!(first, stored(ACCOUNT, real, "2026-01-02T04:04:05+01:00")?);
    assert_ne!(first.0, stored("another", real, since)?.0);
    assert_ne!(
        first.0,
        stored(ACCOUNT, real, "2026-01-02T03:04:05.000001Z")?.0
    );

    let at = bailiwick_types::Timestamp::parse_rfc3339(since)?;
    assert_eq!(first.0, edge.record_key.id_of_row(ACCOUNT, france(), at));
    assert_ne!(
        first.0,
        edge.record_key.id_of_row(ACCOUNT, "DE".parse()?, at)
    );
    Ok(())
}

#[test]
fn only_an_explicit_null_ends_a_number() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    for (fields, expected) in [
        (r#""number":null,"#, Ok(1)),
        (r#""number":null,"former_custody":"","#, Ok(1)),
        (r#""number":null,"former_custody":"fr","#, Ok(2)),
        (r#""number":"+33612345671","#, Ok(0)),
        (
            r#""number":null,"former_custody":"France","#,
            Err("former_custody"),
        ),
        (r#""number":null,"number":"+33612345671","#, Err("number")),
        (r#""number":"","#, Err("phone.number")),
        (r#""number":"NULL","#, Err("phone.number")),
        (r#""number":false,"#, Err("number")),
        (r#""phone":null,"#, Err("record")),
        ("", Err("number")),
    ] {
        let events = translate(
            &edge,
            &format!(r#"{fields}"account":4711,"since":1700000000"#),
        )?;
        let found = match events.records.first() {
            Some((_, Err(error))) => Err(error.field.as_str()),
            _ => Ok(events.endings.len()),
        };
        assert_eq!(found, expected, "{fields}");
        assert!(found.is_ok() || events.endings.is_empty(), "{fields}");
    }

    Ok(())
}

#[test]
fn a_row_whose_number_or_country_is_refused_still_ends_the_old_number() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let mut edge = sample_edge(folder.path())?;
    edge.rules.served.insert("DE".parse()?);
    edge.rules.unserved = Unserved::Refuse;
    let valid = Some("+33612345671");
    for (residence, number, former, since, doubted, ended) in [
        ("ES", valid, "DE", "1700000000", "", "DE"),
        ("ES", None, "DE", "1700000000", "", "DE"),
        ("FR", Some("0612"), "DE", "1700000000", "FR", "DE"),
        ("FR", Some("0612"), "FR", "1700000000", "FR", ""),
        ("FR", Some("0612"), "", "1700000000", "FR", ""),
        ("FR", valid, "ES", "1700000000", "FR", ""),
        ("ES", valid, "", "1700000000", "", ""),
        ("FR", Some(""), "DE", "1700000000", "", ""),
        ("FR", Some("#N/A"), "DE", "1700000000", "", ""),
        ("ES", valid, "DE", "yesterday", "", ""),
    ] {
        let row = json!({"account": "a", "residence": residence, "number": number, "since": since, "former_custody": former});
        let body = json!({ "numbers": [row] }).to_string();
        let events = edge.translate_rows(&name("backend-1"), body.as_bytes())?;
        assert!(matches!(events.records[..], [(0, Err(_))]), "{row}");

        let doubts = events.doubts.iter().map(|doubt| doubt.custody.as_str());
        let endings = events.endings.into_iter();
        let endings = endings.filter_map(|(_, ending)| ending.residence);
        assert_eq!(String::from_iter(doubts), doubted, "{row}");
        assert_eq!(String::from_iter(endings), ended, "{row}");
    }

    Ok(())
}

#[test]
fn different_numbers_of_one_account_and_instant_are_all_refused() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let rows = [
        ("a", "+33612345671", "2026-01-02T03:00:00Z", true),
        ("b", "+33612345672", "2026-01-02T03:00:00Z", false),
        ("b", "+33 6 12 34 56 72", "2026-01-02T03:00:00Z", false),
        ("a", "+33612345673", "2026-01-02T03:00:00.000001Z", false),
        ("a", "+33612345671", "2026-01-02T03:00:00Z", true),
        ("a", "+33612345672", "2026-01-02T04:00:00+01:00", true),
    ];
    let numbers = rows.map(|(account, number, since, _)| {
        json!({"account": account, "residence": "FR", "number": number, "since": since})
    });
    let body = json!({ "numbers": numbers }).to_string();
    let events = edge.translate_rows(&name("backend-1"), body.as_bytes())?;

    let refusals = Vec::from_iter(events.records.into_iter().map(|(_, row)| row.err()));
    let expected = rows.map(|(.., is_rival)| is_rival.then(|| rival_numbers("phone.number")));
    assert_eq!(refusals, expected);
    assert_eq!(events.doubts.len(), 3);
    Ok(())
}

#[test]
fn the_digits_of_an_ending_only_put_a_number_in_doubt() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let id = RecordId([5; 16]);
    let by_id = format!(r#""id":"{}","#, format_record_id(&id));
    let by_digits = r#""number":"+33612345671","#;
    for (naming, expected) in [
        (String::new(), EndingKind::AnyNumber),
        (by_id.clone(), EndingKind::Record(id)),
        (by_digits.to_owned(), EndingKind::Number(NumberTag::NONE)),
        (by_id + by_digits, EndingKind::Record(id)),
    ] {
        let ending = format!(r#"{{"account":"a","residence":"FR",{naming}"ended_at":1700000000}}"#);
        let ending = bailiwick_client::normalise::parse_ending(ending.as_bytes())?;
        let ending = edge.validate_ending(&ending, clock::now())?;
        assert_eq!(kind_of(&ending), expected, "{naming}");
    }

    Ok(())
}

#[test]
fn an_old_record_of_a_silent_jurisdiction_fails_without_a_wait() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = Arc::new(sample_edge(folder.path())?);
    let seen_at = clock::now().minus(Duration::from_hours(48));
    let record = format!(
        r#"{{"account":"a","residence":"FR","ip":{{"address":"80.1.1.1","seen_at":"{seen_at}"}}}}"#
    );

    let backend = name("backend-1");
    let body = format!(r#"{{"records":[{record}]}}"#);
    let records = edge.validate_batch(&backend, body.as_bytes())?;
    let mut patience = Patience::new(&edge, BTreeSet::from([france(), "US".parse()?]));
    let steps = async {
        // This question keeps the cache's lock and never goes on, so the call's own cannot end.
        let mut earlier = edge.custodies[&france()].retention.terms();
        assert!((&mut earlier).now_or_never().is_none());

        // France is found silent only while the call waits for its retention.
        let notice = async {
            tokio::time::sleep(Duration::from_millis(100)).await;
            patience.abandon(BTreeSet::from([france()]));
        };
        let admitted = tokio::join!(edge.admit(&backend, records, &patience), notice).0;
        let events: Vec<Event<'_>> = admitted.records.iter().flatten().map(event).collect();

        edge.choose_keys(&events, &patience)
            .now_or_never()?
            .pop()?
            .err()
    };

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    let limit = Duration::from_mins(1);
    let error = runtime.block_on(async { tokio::time::timeout(limit, steps).await })?;
    assert!(error.is_some_and(|error| error.code == FieldErrorCode::NoSession));

    // The endings of the same call do not wait for France again.
    patience.extend(BTreeSet::from([france(), "DE".parse()?]));
    let ending = patience.wait(france(), std::future::ready(()));
    assert_eq!(runtime.block_on(ending), None);
    Ok(())
}

#[test]
fn a_silent_region_is_noticed_after_failed_calls_have_cleared_the_cache() -> anyhow::Result<()> {
    use bailiwick_api::cluster::{ClusterDescription, GroupDescription};
    use bailiwick_types::{GroupId, NodeId};

    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    assert!(edge.cluster.cached_description().is_none());

    let mut known = Some(ClusterDescription {
        cluster: None,
        version: 1,
        answered_by: NodeId(1),
        nodes: Vec::new(),
        groups: vec![GroupDescription {
            id: GroupId(1),
            shard: Some(bailiwick_types::ShardId::home(france())),
            voters: vec![NodeId(2)],
            leader: None,
        }],
    });

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    for _ in 0..2 {
        let silent = runtime.block_on(crate::silence::ask_vaults(&edge.cluster, &mut known));
        assert_eq!(silent, BTreeSet::from([france()]));
    }

    Ok(())
}
