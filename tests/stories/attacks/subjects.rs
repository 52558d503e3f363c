//! Tests requests that do not match their orders. In one, an intake service, possibly with a
//! vault's help, substitutes another subject. In the other, the ticket names a different officer.

use anyhow::ensure;
use bailiwick_client::intake::Intake;
use bailiwick_devcluster::layout::{INTAKE, JURISDICTIONS, name};
use bailiwick_devcluster::people;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::{CaseDocument, OrderDocument, attachments_digest};
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority, order_digest};
use bailiwick_policy::IntakeFindings;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, inside, ip, window};
use bailiwick_types::{RequestId, RequestState, Role};

use super::{BOTH_QUORUMS, story};

/// The order names a suspect, but the request has a neighbour's pseudonym, and all four reviewers
/// approve it. Each of the four approvers, in both committees, decrypts its own copy of the order,
/// recomputes the pseudonym and refuses. Nothing is released.
#[tokio::test(flavor = "multi_thread")]
async fn pseudonym_checked_by_each_role() -> anyhow::Result<()> {
    story(async |cluster| {
        let at = inside(window(), 2);
        cluster
            .put(vec![
                ip("swap-suspect", "FR", "192.0.2.121", 4121, &at),
                ip("swap-neighbour", "FR", "192.0.2.122", 4122, &at),
            ])
            .await?;

        let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
        let honest = cluster.request("swap-suspect", "swap-1").await?;
        let mut swapped = honest.request.clone();
        swapped.salt = rand::random();
        swapped.scope[0].subject = cluster.subject("swap-neighbour")?;

        let accounts = ["swap-suspect".to_owned()];
        let documents = cluster.seal(&mut swapped, &accounts).await?;
        let request = intake.submit(swapped, None, documents).await?.id;
        cluster.approve(request, &BOTH_QUORUMS).await?;

        let refusals = eventually("four refusals", PATIENCE, || async {
            let refusals = cluster.view(request).await?.member_refusals;
            Ok((refusals.len() == 4).then_some(refusals))
        })
        .await?;
        for role in Role::ALL {
            let of_role = refusals.iter().filter(|(of, _, _)| *of == role);
            ensure!(of_role.count() == 2, "each role by itself: {refusals:?}");
        }

        let named = |reason: &str| reason.starts_with("subjects: ");
        ensure!(
            refusals.iter().all(|(_, _, reason)| named(reason)),
            "{refusals:?}"
        );
        ensure!(
            cluster.view(request).await?.releases.is_empty(),
            "nothing is released"
        );

        cluster.opens_nothing(request).await?;

        // Control: the same approvers release for the subject whom the order names.
        cluster.approve(honest.id, &BOTH_QUORUMS).await?;
        ensure!(cluster.values(honest.id).await? == ["192.0.2.121"], "whole");
        Ok(())
    })
    .await
}

/// Submits an order with a ticket signed by the authority's registered officer. `named` is the
/// officer whom the order's own text names.
async fn file(
    cluster: &Running,
    account: &str,
    reference: &str,
    named: &str,
) -> anyhow::Result<RequestView> {
    let mut request = cluster.request(account, reference).await?.request;
    let authority = JURISDICTIONS[0].2;
    let officer = people::officer(authority);
    let line = &request.scope[0];
    let order = serde_json::json!({
        "forum": "FR", "instrument": "requisition", "legal_basis": request.legal_basis,
        "authority": authority, "officer": named, "issuer": "court", "reference": reference,
        "offence": {"code": "fraud", "label": "sold phones that never existed", "maximum_years": 5},
        "case_type": "fraud", "subject_role": "suspect", "terms_violation": true,
        "priority": "routine", "issued_at": "2026-01-02T00:00:00Z",
        "valid_from": "2026-01-02T00:00:00Z", "valid_until": "2036-01-01T00:00:00Z",
        "documents": attachments_digest(&[]),
        "scope": {"subjects": [account], "kinds": ["phone", "ip"], "purpose": "history",
            "from": line.from.start().to_string(), "to": line.to.start().to_string()},
    });

    let order = order.to_string().into_bytes();
    let order_salt = rand::random();
    let unsigned = OrderTicket {
        forum: request.forum,
        instrument: name("requisition"),
        authority: name(authority),
        officer: officer.clone(),
        order: order_digest(&order, &order_salt),
        priority: TicketPriority::Routine,
        signature: None,
    };

    let key = cluster.root().join("keys").join(format!("{officer}.key"));
    let key = bailiwick_daemon::files::read_signing_key(&key)?;
    let ticket = unsigned.sign(&key, bailiwick_client::now());
    let document = OrderDocument {
        reference: reference.to_owned(),
        pseudonym_version: 1,
        accounts: vec![account.to_owned()],
        attachments: Vec::new(),
        salt: rand::random(),
        case: Some(CaseDocument {
            order,
            order_salt,
            ticket: ticket.clone(),
            validation: None,
            findings: IntakeFindings::default().to_bytes(),
        }),
    };
    (request.documents, request.salt) = (document.digest(), rand::random());

    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    let profile = cluster.stage.profile(INTAKE).map_err(failed)?;
    let trust = profile.trust_file().map_err(failed)?;
    let documents = intake.seal(&trust, request.jurisdiction, &document).await?;
    Ok(intake.submit(request, Some(ticket), documents).await?)
}

async fn reaches(cluster: &Running, id: RequestId, state: RequestState) -> anyhow::Result<()> {
    eventually(state.as_str(), PATIENCE, || async {
        Ok((cluster.view(id).await?.state == state).then_some(()))
    })
    .await
}

/// The ticket names a different officer than the order. Every approver decrypts the order and signs
/// a refusal with a code, before any reviewer is asked. The real officer's order is then reviewed,
/// approved and answered.
#[tokio::test(flavor = "multi_thread")]
async fn a_ticket_of_another_officer_is_refused_before_review() -> anyhow::Result<()> {
    story(async |cluster| {
        let at = inside(window(), 2);
        let record = ip("ticket-suspect", "FR", "192.0.2.123", 4123, &at);
        cluster.put(vec![record]).await?;

        let forged = file(cluster, "ticket-suspect", "ticket-1", "officer-nobody").await?;
        ensure!(forged.state == RequestState::Triage, "{:?}", forged.state);
        reaches(cluster, forged.id, RequestState::Refused).await?;

        let view = cluster.view(forged.id).await?;
        ensure!(view.refusal == Some(RefusalCode::Authenticity) && view.decisions.is_empty());

        let officer = people::officer(JURISDICTIONS[0].2);
        let honest = file(cluster, "ticket-suspect", "ticket-2", officer.as_str()).await?;
        reaches(cluster, honest.id, RequestState::InReview).await?;
        cluster.approve(honest.id, &BOTH_QUORUMS).await?;
        ensure!(cluster.values(honest.id).await? == ["192.0.2.123"], "whole");
        Ok(())
    })
    .await
}
