//! Runs a call through the edge's steps from its JSON body to a block's wire form, without vaults.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use bailiwick_envelope::block::SealedBlock;
use bailiwick_envelope::certificate::{
    CertificateBody, Committee, KeyCertificate, Member, MemberSignature, Period, TrustRoster,
};
use bailiwick_envelope::details::AccountPadding;
use bailiwick_envelope::proposal::{KeptDays, RetentionTerms};
use bailiwick_envelope::{IdentityKey, SUITE, SigningKey};
use bailiwick_testkit::parties::{france, name, trusted};
use bailiwick_threshold::{
    BlockRecord, DecapsulationKey, Identifier, Sealer, SessionParameters, open_searchable_session,
    pseudonym,
};
use bailiwick_types::{RecordId, Role, Slot, Threshold};

use super::*;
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
    let day = Duration::from_secs(86_400);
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
        lifetime: Duration::from_secs(3600),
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
    prepare_under(edge, 1, records)
}

fn prepare_under(edge: &Edge, key: u16, mut records: Vec<Admission>) -> PreparedCall {
    edge.identify(records.iter_mut().flatten());
    let choice = KeyChoice {
        newest: key,
        stored: key,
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
        let id = record_key.id_of(record);
        assert_eq!(prepared.record.record, id);
        assert_eq!(call.results[*place].id, Some(format_record_id(&id)));
        assert_eq!(prepared.record.subject, pseudonym(key, &record.account));
        assert_eq!(prepared.record.plaintext, record.plaintext);
        assert_eq!(prepared.content, record_key.tag_of(record));
        assert_eq!(prepared.number, record_key.number_tag(record));
        assert_eq!(prepared.rank, record_key.rank_of(&prepared.record));

        let identifier = Identifier::from_plaintext(&record.plaintext).pseudonym(key);
        assert_eq!(prepared.identifier, Some(identifier));
        assert_eq!(prepared.account.as_ref(), Some(&record.account));
    }

    Ok(())
}

/// Returns the ids of a call whose records are stored under the pseudonym key `number`.
fn ids_of(edge: &Edge, number: u16, records: &[&str]) -> anyhow::Result<Vec<RecordId>> {
    let body = format!(r#"{{"records":[{}]}}"#, records.join(","));
    let records = edge.validate_batch(&name("backend-1"), body.as_bytes())?;
    let call = prepare_under(edge, number, records);
    Ok(call
        .records
        .iter()
        .map(|prepared| prepared.record.record)
        .collect())
}

/// Among a thousand values of one account and instant, about seven pairs derive the same id.
#[test]
fn different_values_of_a_call_never_share_a_derived_id() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let kinds: [fn(usize) -> String; 3] = [
        |n| format!(r#""phone":{{"number":"+3361234{n:04}","confirmed_at""#),
        |n| {
            format!(
                r#""ip":{{"address":"80.1.{}.{}","seen_at""#,
                n / 250,
                n % 250
            )
        },
        |n| format!(r#""ip":{{"address":"2a01:cb00::{n}","seen_at""#),
    ];

    for (kind, key) in kinds.into_iter().flat_map(|kind| [(kind, 1), (kind, 2)]) {
        let record = |n| {
            format!(
                r#"{{"account":"a","residence":"FR",{}:1700000000}}}}"#,
                kind(n)
            )
        };
        let records: Vec<String> = (0..RECORDS).map(record).collect();
        let records: Vec<&str> = records.iter().map(String::as_str).collect();
        let ids = ids_of(&edge, key, &records)?;
        assert_eq!(BTreeSet::from_iter(&ids).len(), RECORDS);

        let mut alone = BTreeMap::<RecordId, Vec<usize>>::new();
        for (place, record) in records.iter().enumerate() {
            alone
                .entry(ids_of(&edge, key, &[record])?[0])
                .or_default()
                .push(place);
        }

        assert!(alone.len() < RECORDS, "no ids collide");
        for (usual, places) in alone {
            assert_eq!(ids.contains(&usual), places.len() == 1);

            // Neither repetitions nor the call's other records change an id.
            let (again, expected): (Vec<_>, Vec<_>) = places
                .repeat(2)
                .into_iter()
                .map(|place| (records[place], ids[place]))
                .unzip();
            assert_eq!(ids_of(&edge, key, &again)?, expected);
        }
    }

    Ok(())
}

/// The tag stays the usual one, or a record that is sent again with its returned id would be a
/// conflict.
#[test]
fn a_shippers_values_get_different_ids_in_whichever_batches_they_are() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let line = |n| {
        let login = format!(r#""address":"2a01:cb00::{n}","seen_at":1700000000"#);
        format!(r#"{{"account":"a","residence":"FR","ip":{{{login}}}}}"#)
    };
    let body = Vec::from_iter((0..2 * RECORDS).map(line)).join("\n");
    let events = read_events(&edge, &name("shipper"), body.as_bytes()).expect("few enough");

    let mut ids = BTreeSet::new();
    let mut usual_ids = BTreeSet::new();
    for (_, valid) in events.records {
        let (id, tag) = edge.record_key.identify_as("a", &valid.record.plaintext);
        let call = prepare(&edge, vec![Ok(valid)]);
        assert_eq!(call.records[0].content, tag);
        ids.insert(call.records[0].record.record);
        usual_ids.insert(id);
    }

    assert!(usual_ids.len() < 2 * RECORDS, "no ids collide");
    assert_eq!(ids.len(), 2 * RECORDS);
    Ok(())
}

/// The vaults then refuse the second record as a conflict.
#[test]
fn different_values_keep_an_id_that_the_backend_gave_to_both() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let own = RecordId([5; 16]);
    let [first, second] = [1, 2].map(|digit| {
        let phone = format!(r#""number":"+3361234567{digit}","confirmed_at":1700000000"#);
        format!(
            r#"{{"id":"{}","account":"a","phone":{{{phone}}}}}"#,
            format_record_id(&own)
        )
    });
    let ids = ids_of(&sample_edge(folder.path())?, 1, &[&first, &second])?;
    assert_eq!(ids, [own, own]);
    Ok(())
}

/// Such a record gets a derived id. If it counted as having its own, each guess would be a new
/// event.
#[test]
fn a_placeholder_for_an_id_does_not_hide_guesses() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let guess = |digits: usize| {
        let phone = format!(r#""number":"+336123456{digits:02}","confirmed_at":"1700000000""#);
        format!(r#"{{"id":"NULL","account":"a","phone":{{{phone}}}}}"#)
    };
    let guesses: Vec<String> = (0..10).map(guess).collect();
    let body = format!(r#"{{"records":[{}]}}"#, guesses.join(","));
    let call = prepare(&edge, edge.validate_batch(&name("thief"), body.as_bytes())?);
    assert_eq!(call.guesses, [(8, Guess::Value), (9, Guess::Value)]);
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
    let if_too_old = edge.confirmations_for_places(&refused.record, refused.is_concealed, None);
    assert_eq!(if_too_old.is_empty(), !value.starts_with('+'));

    let mut row = SealedBlock::from_wire(&seal(&mut sealer()?, &call))?
        .records
        .remove(0);
    row.alpha.0.fill(0);
    row.ciphertext.fill(0);

    let record = &call.records[0];
    Ok((
        row,
        record.shard,
        record.content,
        record.number,
        record.rank,
        serde_json::to_string(&(&call.confirmations, if_too_old))?,
    ))
}

/// The holder of an edge's keys can run the edge on a guess, and compare the result with a vault's
/// disk.
#[test]
fn an_edges_keys_cannot_tell_concealed_addresses_apart() -> anyhow::Result<()> {
    const ID: &str = "0e3f5a1c-9d2b-4c6e-8f70-123456789abc";
    let folder = tempfile::tempdir()?;
    let mut edge = sample_edge(folder.path())?;
    let real = "80.1.2.3:40001";
    for is_concealed in [false, true] {
        edge.config.conceal_addresses = is_concealed;
        for guess in [
            "80.1.2.4:40001",
            "80.1.2.3:40002",
            "80.1.2.3",
            "[2a01:cb00::7]:443",
        ] {
            let is_same = stored_in_clear(&edge, ID, real)? == stored_in_clear(&edge, ID, guess)?;
            assert_eq!(is_same, is_concealed, "{guess}");
        }

        // Without an id, not even the right guess gives the stored values.
        let is_same = stored_in_clear(&edge, "", real)? == stored_in_clear(&edge, "", real)?;
        assert_eq!(is_same, !is_concealed);
    }

    let records = edge.validate_batch(&name("backend-1"), production_body().as_bytes())?;
    for record in prepare(&edge, records).records {
        let is_number = record.record.plaintext.category() == Category::Phone;
        assert_eq!(record.content.0 != [0; 4], is_number);
        assert_eq!(record.number != NumberTag::NONE, is_number);
    }

    Ok(())
}

/// Translates one row of `POST /v1/numbers`, which has these fields beside its residence.
fn translate(edge: &Edge, fields: &str) -> anyhow::Result<Translation> {
    let body = format!(r#"{{"numbers":[{{"residence":"FR",{fields}}}]}}"#);
    Ok(edge.translate_rows(&name("backend-1"), body.as_bytes())?)
}

/// The edge does not have `conceal_numbers`. The account is a UUID, whose other case hears of the
/// number.
#[test]
fn a_row_is_concealed_and_its_id_depends_on_its_account_and_time() -> anyhow::Result<()> {
    const ACCOUNT: &str = "7c9e6679-7425-40de-944b-e07fc1f90ae7";
    let folder = tempfile::tempdir()?;
    let edge = sample_edge(folder.path())?;
    let stored = |account: &str, number: &str, since: &str| {
        let fields = format!(r#""account":"{account}","number":"{number}","since":"{since}""#);
        let (_, record) = translate(&edge, &fields)?.records.remove(0);
        let call = prepare(&edge, vec![record]);
        let prepared = &call.records[0];
        assert_eq!(prepared.content.0, [0; 4]);
        assert_eq!(prepared.number, NumberTag::NONE);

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
fn an_edges_keys_cannot_tell_concealed_numbers_apart() -> anyhow::Result<()> {
    const ID: &str = "0e3f5a1c-9d2b-4c6e-8f70-123456789abc";
    let folder = tempfile::tempdir()?;
    let mut edge = sample_edge(folder.path())?;
    let real = "+33612345671";

    let guess = "+33798765432";
    for is_concealed in [false, true] {
        edge.config.conceal_numbers = is_concealed;
        let is_same = stored_in_clear(&edge, ID, real)? == stored_in_clear(&edge, ID, guess)?;
        assert_eq!(is_same, is_concealed);

        // Without an id, not even the right guess gives the stored values.
        let is_same = stored_in_clear(&edge, "", real)? == stored_in_clear(&edge, "", real)?;
        assert_eq!(is_same, !is_concealed);

        let by_id = format!(r#""id":"{ID}","#);
        let by_digits = format!(r#""number":"{real}","#);
        for (naming, has_digits) in [
            (String::new(), false),
            (by_id.clone(), false),
            (by_digits.clone(), true),
            (by_id + &by_digits, true),
        ] {
            let ending =
                format!(r#"{{"account":"a","residence":"FR",{naming}"ended_at":1700000000}}"#);
            let ending = bailiwick_client::normalise::parse_ending(ending.as_bytes());
            let error = edge.check_ending(ending).error;
            assert_eq!(
                error.as_ref().map(|error| error.code.as_str()),
                (is_concealed && has_digits).then_some("concealed"),
                "{naming}"
            );
        }
    }

    let records = edge.validate_batch(&name("backend-1"), production_body().as_bytes())?;
    for record in prepare(&edge, records).records {
        let is_number = record.record.plaintext.category() == Category::Phone;
        assert_eq!(record.content.0 == [0; 4], is_number);
        assert_eq!(record.number, NumberTag::NONE);
    }

    Ok(())
}

#[test]
fn an_old_record_of_a_silent_jurisdiction_fails_without_a_wait() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = Arc::new(sample_edge(folder.path())?);
    let seen_at = clock::now().minus(Duration::from_secs(2 * 86_400));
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
        let admitted = tokio::join!(edge.admit(&backend, records, &patience), notice)
            .0
            .ok()?;
        let events: Vec<Event<'_>> = admitted.records.iter().flatten().map(event).collect();

        edge.choose_keys(&events, &patience)
            .now_or_never()?
            .pop()?
            .err()
    };

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    let limit = Duration::from_secs(60);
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
