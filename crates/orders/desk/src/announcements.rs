//! Tells the provider's people that new work waits for them, by e-mail and by webhook. An
//! announcement has only a count, and nothing about a case. An emergency is announced at once, and
//! other work at most once in a set time. After a restart, the desk announces all waiting work
//! again.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bailiwick_casework::mail::service::Outgoing;
use bailiwick_casework::tasks::{Actor, CaseTask, CaseTasks, Duty, Urgency};
use bailiwick_client::CallFailure;
use bailiwick_daemon::clock;
use bailiwick_daemon::current::Current;
use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Role, Timestamp};
use serde::Serialize;

use super::Desk;
use super::config::NoticesSection;
use super::reminders::Webhook;
use super::todo::{OpenRequest, Viewer};

/// How often the desk looks for new work.
const INTERVAL: Duration = Duration::from_secs(10);

/// The people who are told of a kind of work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Audience {
    Clerks,
    Workflow,
    LegalReview,
    Panel,
}

/// Something that waits for people.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Work {
    audience: Audience,
    /// A text that stays the same for as long as the same step waits.
    key: String,
    is_emergency: bool,
}

/// An announcement, as the webhook gets it.
#[derive(Debug, PartialEq, Eq, Serialize)]
struct Announcement {
    /// The announcement's id, which is the same for every attempt to deliver the same news.
    id: Digest,
    event: &'static str,
    audience: Audience,
    /// The number of new things to do.
    count: usize,
    emergency: bool,
}

/// What one channel has announced.
#[derive(Default)]
struct ChannelHistory {
    work: BTreeSet<Work>,
    /// The time of each audience's last announcement.
    last: BTreeMap<Audience, Timestamp>,
}

impl ChannelHistory {
    /// Returns the announcements that are due about `waiting`, with at most one for each audience.
    fn due(&self, waiting: &BTreeSet<Work>, pause: Duration, now: Timestamp) -> Vec<Announcement> {
        let mut new: BTreeMap<Audience, Vec<&Work>> = BTreeMap::new();
        for work in waiting.difference(&self.work) {
            new.entry(work.audience).or_default().push(work);
        }

        let announcement = |(audience, work): (Audience, Vec<&Work>)| Announcement {
            id: sha256(format!("{work:?}").as_bytes()),
            event: "work-waiting",
            audience,
            count: work.len(),
            emergency: work.iter().any(|item| item.is_emergency),
        };

        let has_paused = |announcement: &Announcement| {
            self.last
                .get(&announcement.audience)
                .is_none_or(|at| at.plus(pause) <= now)
        };

        new.into_iter()
            .map(announcement)
            .filter(|announcement| announcement.emergency || has_paused(announcement))
            .collect()
    }

    fn note(&mut self, announcement: &Announcement, waiting: &BTreeSet<Work>, now: Timestamp) {
        let told = waiting
            .iter()
            .filter(|work| work.audience == announcement.audience);
        self.work.extend(told.cloned());
        self.last.insert(announcement.audience, now);
    }
}

impl Announcement {
    fn mails(&self, section: &NoticesSection) -> Vec<Outgoing> {
        let (people, addresses) = match self.audience {
            Audience::Clerks => ("the clerks", &section.clerks),
            Audience::Workflow => ("the workflow committee", &section.workflow),
            Audience::LegalReview => ("the legal-review committee", &section.legal_review),
            Audience::Panel => ("the rights panel", &section.panel),
        };

        let work = if self.emergency {
            "URGENT work"
        } else {
            "Work"
        };

        let mail = |to: &String| Outgoing {
            id: Digest(bailiwick_random::bytes()),
            to: to.clone(),
            subject: format!("{work} is waiting for {people}"),
            text: format!(
                "New things to do: {}\n\nSign in to the console to see them.",
                self.count
            ),
            ..Outgoing::default()
        };
        addresses.iter().map(mail).collect()
    }
}

/// Returns the work behind one of a case's tasks, unless no person can do it.
fn work_of(case: &CaseTasks, task: &CaseTask) -> Option<Work> {
    let audience = match task.duty.actor() {
        Actor::Clerk => Audience::Clerks,
        Actor::Panel => Audience::Panel,
        Actor::Reviewers(Role::Workflow) => Audience::Workflow,
        Actor::Reviewers(Role::LegalReview) => Audience::LegalReview,
        Actor::Servers | Actor::Provider => return None,
    };

    // A clerk who has begun a piece of work is not told of its next step.
    let step = match task.duty {
        Duty::SortMail | Duty::Preserve => Duty::Enter,
        Duty::ReadMessage if task.message == case.arrival => Duty::Enter,
        Duty::GivePassphrase => return None,
        Duty::Open | Duty::Find | Duty::Missed | Duty::Compare | Duty::Letter => Duty::Send,
        duty => duty,
    };

    let request = task.request.map(|key| Digest(key.request.0));
    let subject = task.message.or(request).or(case.arrival)?;
    Some(Work {
        audience,
        key: format!("{subject} {step:?}"),
        is_emergency: task.urgency != Urgency::Routine,
    })
}

/// Adds the open requests to `requests`. Returns whether every jurisdiction has answered.
async fn add_requests(desk: &Desk, requests: &mut Vec<OpenRequest>) -> Result<bool, CallFailure> {
    let is_whole = desk.read_whole_queue(requests).await?;
    let queued = requests.iter().map(OpenRequest::key).collect();

    let beyond = desk
        .last_views
        .beyond(&desk.cluster, &desk.inbox, &queued)
        .await;
    requests.extend(beyond.iter().map(|view| desk.open_request(view)));
    Ok(is_whole)
}

/// Returns all work that waits, and whether every jurisdiction has answered.
async fn waiting_work(desk: &Desk) -> (BTreeSet<Work>, bool) {
    let mut requests = Vec::new();
    // The task that sends reminders already logs a queue that cannot be read.
    let is_whole = add_requests(desk, &mut requests).await.unwrap_or(false);
    let list = desk.open_cases(&Viewer::DESK, &requests);
    let work = list.cases.iter().flat_map(|case| {
        case.tasks
            .iter()
            .filter_map(move |task| work_of(case, task))
    });
    (work.collect(), is_whole)
}

/// Announces new work for as long as the desk runs.
pub(super) async fn watch(
    current: Arc<Current<Desk>>,
    section: NoticesSection,
    webhook: Option<Webhook>,
) {
    let pause = Duration::from_secs(u64::from(section.pause_minutes) * 60);
    let [mut by_mail, mut by_webhook] = <[ChannelHistory; 2]>::default();
    loop {
        let desk = current.get();
        let (waiting, is_whole) = waiting_work(&desk).await;
        if is_whole {
            by_mail.work.retain(|work| waiting.contains(work));
            by_webhook.work.retain(|work| waiting.contains(work));
        }

        let now = clock::now();
        for announcement in by_mail.due(&waiting, pause, now) {
            let mailroom = desk.mailroom.clone();
            let mails = announcement.mails(&section);
            let queued = move || mails.into_iter().for_each(|mail| mailroom.announce(mail));
            if tokio::task::spawn_blocking(queued).await.is_ok() {
                by_mail.note(&announcement, &waiting, now);
            }
        }

        if let Some(webhook) = &webhook {
            for announcement in by_webhook.due(&waiting, pause, now) {
                match webhook.post(&announcement).await {
                    Ok(status) if status.is_success() => {
                        by_webhook.note(&announcement, &waiting, now)
                    }
                    Ok(status) => tracing::warn!(%status, "the receiver rejects an announcement"),
                    Err(error) => tracing::warn!("an announcement was not taken: {error:#}"),
                }
            }
        }

        drop(desk);
        tokio::time::sleep(INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MONDAY: Timestamp = Timestamp(1_800_000_000_000_000);
    const PAUSE: Duration = Duration::from_mins(15);

    fn work(audience: Audience, key: &str, is_emergency: bool) -> Work {
        Work {
            audience,
            key: key.to_owned(),
            is_emergency,
        }
    }

    #[test]
    fn an_emergency_is_announced_at_once_and_other_work_after_a_pause() {
        let mut announced = ChannelHistory::default();
        let mut waiting = BTreeSet::new();
        let mut add = |new: &[Work], now: Timestamp| -> Vec<(Audience, usize, bool)> {
            waiting.extend(new.iter().cloned());
            let due = announced.due(&waiting, PAUSE, now);
            assert_eq!(
                due,
                announced.due(&waiting, PAUSE, now),
                "until it is taken"
            );

            for announcement in &due {
                announced.note(announcement, &waiting, now);
            }

            due.iter()
                .map(|it| (it.audience, it.count, it.emergency))
                .collect()
        };

        let [clerks, panel] = [Audience::Clerks, Audience::Panel];
        assert_eq!(
            add(&[work(clerks, "a", false)], MONDAY),
            [(clerks, 1, false)]
        );

        let more = [work(clerks, "b", false), work(panel, "b", false)];
        assert_eq!(add(&more, MONDAY), [(panel, 1, false)]);
        assert_eq!(add(&[work(clerks, "c", true)], MONDAY), [(clerks, 2, true)]);
        assert_eq!(add(&[work(clerks, "d", false)], MONDAY), []);
        assert_eq!(add(&[], MONDAY.plus(PAUSE)), [(clerks, 1, false)]);
        assert_eq!(add(&[], MONDAY.plus(PAUSE * 9)), []);
    }

    #[test]
    fn an_announcement_goes_to_its_audience_and_names_no_case() {
        let waiting = BTreeSet::from([work(Audience::LegalReview, "4711", true)]);
        let announcement = ChannelHistory::default()
            .due(&waiting, PAUSE, MONDAY)
            .remove(0);
        let mut json = serde_json::to_value(&announcement).expect("JSON");
        json["id"].take();

        let expected = serde_json::json!({
            "id": null, "event": "work-waiting", "audience": "legal-review", "count": 1, "emergency": true,
        });
        assert_eq!(json, expected);

        let section: NoticesSection = serde_json::from_value(serde_json::json!({
            "clerks": ["clerks@example.org"], "legal_review": ["counsel@example.org"],
        }))
        .expect("a section");
        let [mail] = &announcement.mails(&section)[..] else {
            panic!("one e-mail");
        };
        assert_eq!(mail.to, "counsel@example.org");
        assert!(mail.subject.starts_with("URGENT") && !mail.text.contains("4711"));
    }
}
