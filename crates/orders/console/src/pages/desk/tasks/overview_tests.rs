//! Tests that the overview's numbers, their lists and the cases in progress agree.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::desk::OfRequest;
use bailiwick_casework::tasks::{CaseTask, CaseTasks, Duty, Phase, TodoList, Urgency};
use bailiwick_daemon::clock;
use bailiwick_types::{Digest, Timestamp};

use crate::testing::desk::Desk;
use crate::testing::{World, name, request};

fn in_hours(hours: u64) -> Timestamp {
    clock::now().plus(Duration::from_secs(hours * 3600))
}

/// Returns a case whose order is due in so many hours. With none, it is overdue.
fn order(number: u16, duties: &[Duty], hours: u64) -> CaseTasks {
    let mut id = Digest([0xab; 32]);
    id.0[2..4].copy_from_slice(&number.to_be_bytes());
    let due = in_hours(hours);
    let task = |duty: &Duty| CaseTask::new(*duty, Urgency::Routine, Some(due));
    CaseTasks {
        arrival: Some(id),
        number: id.short(),
        title: format!("Order <{number}>"),
        due: Some(due.into()),
        tasks: duties.iter().map(task).collect(),
        ..CaseTasks::new(Timestamp(number.into()).into())
    }
}

fn world_with(list: TodoList) -> World {
    let desk = Desk::default();
    *desk.todo.lock().expect("unpoisoned") = Some(list);
    World::at(&Arc::new(desk))
}

fn team() -> World {
    let mut cases = vec![
        order(1, &[Duty::ReadMessage, Duty::Enter], 240),
        order(2, &[Duty::Enter], 0),
        order(3, &[Duty::Enter], 25),
        order(4, &[Duty::ApproveWorkflow], 23),
        order(5, &[Duty::ApproveLegal], 23),
        order(6, &[], 100),
        order(7, &[Duty::SortMail], 4),
        order(8, &[Duty::GivePassphrase], 0),
        order(9, &[Duty::TellUsers], 0),
        order(10, &[Duty::ReadMessage], 0),
    ];
    cases[0].tasks[0].due = Some(in_hours(4).into());
    cases[1].assignee = Some(name("noah"));
    cases[3].requests = vec![request()];

    cases[4].tasks[0].request = Some(OfRequest {
        jurisdiction: request().jurisdiction,
        request: request().id,
    });

    for (case, phase) in cases[7..]
        .iter_mut()
        .zip([Phase::ToSend, Phase::Sent, Phase::Message])
    {
        (case.due, case.phase) = (None, Some(phase));
    }

    cases[7].assignee = Some(name("mila"));
    world_with(TodoList::new(cases))
}

/// Returns the numbers of the orders that a page lists.
async fn listed(world: &World, path: &str) -> BTreeSet<u16> {
    let page = world.get(path, &world.cookie()).await.text;
    let numbers = page.split("<small>abab").skip(1);
    numbers
        .map(|rest| u16::from_str_radix(&rest[..4], 16).expect("a case number"))
        .collect()
}

#[tokio::test]
async fn every_number_leads_to_exactly_its_cases() {
    let world = team();
    let page = world.get("/overview", &world.cookie()).await.text;
    let mut shown = Vec::new();
    for cell in page.split("<td><a href=\"").skip(1) {
        let (link, rest) = cell.split_once("#cases\">").expect("a link");
        let link = link.replace("&#38;", "&");
        let cases = listed(&world, &link).await;
        assert!(rest.starts_with(&format!("{}<", cases.len())), "{link}");
        shown.push((link, Vec::from_iter(cases)));
    }

    for (query, cases) in [
        ("step=read-message&due=day", vec![1]),
        ("step=enter&due=overdue", vec![2]),
        ("step=enter&due=later", vec![3]),
        ("step=approve-workflow&due=day", vec![4, 5]),
        ("step=vaults&due=later", vec![6]),
        ("step=sort-mail&due=all", vec![7]),
        ("due=day", vec![1, 4, 5]),
        ("due=all", vec![1, 2, 3, 4, 5, 6, 8]),
        ("step=give-passphrase&due=overdue", vec![8]),
        ("clerk=noah&due=all", vec![2]),
        ("clerk=clerk-1&due=all", vec![4]),
        ("clerk=%2Aany&due=all", vec![1, 3]),
        ("clerk=%2Aunknown&due=all", vec![5, 6]),
    ] {
        let expected = (format!("/overview?{query}"), cases);
        assert!(shown.contains(&expected), "{expected:?}: {shown:?}");
    }

    assert!(!page.contains("role=\"status\"") && !page.contains("id=\"cases\""));
    assert!("*any".parse::<bailiwick_types::Name>().is_err());
}

#[tokio::test]
async fn an_open_change_is_counted_by_the_time_for_reading_it() {
    let mut change = order(1, &[Duty::ReadMessage], 4);
    change.due = None;
    change.is_open_change = Some(true);
    change.tasks[0].message = change.arrival;
    let world = world_with(TodoList::new(vec![change]));

    for query in ["due=day", "step=finish-change&due=all"] {
        assert_eq!(
            listed(&world, &format!("/overview?{query}")).await,
            [1].into()
        );
    }
}

#[tokio::test]
async fn the_cases_in_progress_are_the_orders_of_the_overview() {
    let world = team();
    let open = listed(&world, "/cases?state=open").await;
    assert_eq!(open, listed(&world, "/overview?due=all").await);
    assert_eq!(open, listed(&world, "/cases?state=open&after=7-ab").await);
    for (words, found) in [
        ("noah", 2),
        ("ABAB0003", 3),
        ("clerk-1", 4),
        ("01010101", 5),
    ] {
        let path = format!("/cases?state=open&q={words}");
        assert_eq!(listed(&world, &path).await, [found].into(), "{words}");
    }
    let page = world.get("/cases?state=open", &world.cookie()).await.text;
    assert!(page.contains("Cases 1 to 7 of 7") && page.contains("Order &#60;1&#62;"));
}

#[tokio::test]
async fn to_do_lists_every_order_although_the_desk_has_not_read_its_requests() {
    let world = team();
    let all = listed(&world, "/").await;
    assert_eq!(all, [1, 2, 3, 4, 5, 6, 8, 9, 10].into());
    assert_eq!(listed(&world, "/?filter=answers").await, [8].into());
}

#[tokio::test]
async fn every_long_list_leads_to_its_rest() {
    let orders = (0..10_000).map(|number| order(number, &[Duty::Enter], 100 + u64::from(number)));
    let world = world_with(TodoList::new(orders.collect()));
    let path = "/overview?step=enter&due=later";
    assert_eq!(listed(&world, path).await, (0..200).collect());
    for (path, texts) in [
        (path, ["Cases 1 to 200 of 10,000", "after=200#cases"]),
        (
            "/?filter=orders",
            ["There are more", "filter=orders&#38;after=200"],
        ),
        ("/cases?state=open&after=200", ["after=0\"", "after=400\""]),
    ] {
        let page = world.get(path, &world.cookie()).await.text;
        assert!(texts.iter().all(|text| page.contains(text)), "{path}");
    }
    for list in [path, "/?filter=orders"] {
        let last = listed(&world, &format!("{list}&after=9900")).await;
        assert_eq!(last, (9900..10_000).collect(), "{list}");
    }

    let last = listed(&world, "/cases?state=open&after=9800").await;
    assert_eq!(last, (0..200).collect());
}

#[tokio::test]
async fn both_pages_say_when_steps_are_uncertain() {
    let world = World::at(&Arc::default());
    for path in ["/overview", "/cases?state=open"] {
        let page = world.get(path, &world.cookie()).await.text;
        for note in ["No answer from FR", "more requests than"] {
            assert!(page.contains(note), "{note}: {page}");
        }
    }
}

#[tokio::test]
async fn records_fall_to_the_colleagues_of_a_clerk_who_may_not_open_them() {
    for duty in [Duty::Open, Duty::Find, Duty::Send, Duty::Letter] {
        for (assignee, barred) in [("noah", ""), ("noah", "noah"), ("ada", ""), ("ada", "ada")] {
            let mut case = order(1, &[duty], 24);
            case.assignee = Some(name(assignee));
            let world = world_with(TodoList::new(vec![case]));
            *world.barred.lock().expect("unpoisoned") = barred;

            let is_passed_on = assignee == barred && duty != Duty::Letter;
            let all = world.get("/", &world.cookie()).await.text;
            assert_eq!(
                all.contains("A clerk who may open records"),
                is_passed_on,
                "{all}"
            );

            let rows = usize::from((assignee == "ada") != is_passed_on);
            let mine = world.get("/?filter=mine", &world.cookie()).await.text;
            assert_eq!(
                mine.matches(r#"<th scope="row">"#).count(),
                rows,
                "{duty:?}, {assignee}, {barred}"
            );
            assert!(
                all.contains(&format!("Tasks for me <b>{rows}</b>")),
                "{all}"
            );
        }
    }
}

#[tokio::test]
async fn an_order_whose_answer_is_being_sent_does_not_wait_for_the_vaults() {
    let mut case = order(1, &[], 24);
    case.phase = Some(Phase::ToSend);
    let world = world_with(TodoList::new(vec![case]));
    for path in ["/", "/overview", "/cases?state=open"] {
        let page = world.get(path, &world.cookie()).await.text;
        assert!(page.contains("Being sent"), "{path}: {page}");
    }
}
