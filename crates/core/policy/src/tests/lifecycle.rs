//! Tests every event in every state of a request. Replicas of different builds agree only as long
//! as this table does not change.

use bailiwick_types::RequestState as State;

use crate::lifecycle::{Event, next_state};

/// The state after each event (rows) in each state (columns), abbreviated to three letters. A `.`
/// means that the event cannot occur.
const TABLE: &str = "
                        tri inc hel esc in- app rel fai dis del clo
refused                 ref ref ref ref ref  .   .   .   .   .   .
found-incomplete        inc inc inc inc inc  .   .   .   .   .   .
assessments-missing     tri tri tri tri tri  .   .   .   .   .   .
authority-awaited       hel hel hel hel hel  .   .   .   .   .   .
panel-awaited           esc esc esc esc esc  .   .   .   .   .   .
approvals-missing       in- in- in- in- in-  .   .   .   .   .   .
approved                app app app app app  .   .   .   .   .   .
decision-taken-back      .   .   .   .   .  in- in- in-  .   .   .
panel-refused            .   .   .  ref  .   .   .   .   .   .   .
authority-window-ended   .   .  tri  .   .   .   .   .   .   .   .
authority-objected      ref ref ref ref ref ref ref ref rec rec rec
not-corrected            .  lap  .   .   .   .   .   .   .   .   .
not-validated           lap lap lap lap lap lap lap lap rec rec rec
expired                 lap lap lap lap lap lap lap lap  .   .   .
superseded              rec rec rec rec rec rec  .  rec  .   .   .
withdrawn               wit wit wit wit wit wit wit wit  .   .   .
recalled                rec rec rec rec rec rec rec rec rec rec rec
annulled                 .   .   .   .   .   .   .   .  rec rec rec
released                 .   .   .   .   .  rel rel rel  .   .   .
release-refused          .   .   .   .   .  fai fai fai  .   .   .
released-by-quorum       .   .   .   .   .  dis dis dis dis  .   .
delivered                .   .   .   .   .   .   .   .  del  .   .
notice-settled           .   .   .   .   .   .   .   .   .  clo  .
nothing-found           no- no- no- no- no-  .   .   .   .   .   .
denied-by-quorum         .   .   .   .   .  no- no- no-  .   .   .
unsearchable-by-quorum   .   .   .   .   .  ref ref ref  .   .   .
";

fn state(letters: &str) -> State {
    State::ALL
        .into_iter()
        .find(|state| &state.as_str()[..3] == letters)
        .unwrap_or_else(|| panic!("{letters} is no state"))
}

#[test]
fn each_event_leads_where_the_table_says() {
    let mut rows = TABLE.trim_start_matches('\n').lines();
    let states: Vec<State> = rows.next().unwrap().split_whitespace().map(state).collect();
    let events: Vec<&str> = rows
        .map(|row| {
            let (word, cells) = row.split_once(' ').unwrap();
            let event = Event::ALL.iter().find(|event| event.as_str() == word);
            let event = *event.unwrap_or_else(|| panic!("{word} is no event"));
            let cells: Vec<&str> = cells.split_whitespace().collect();
            assert_eq!(cells.len(), states.len(), "{word}");

            for (from, cell) in states.iter().zip(cells) {
                let expected = (cell != ".").then(|| state(cell));
                assert_eq!(next_state(*from, event), expected, "{event} while {from}");
            }

            word
        })
        .collect();
    assert!(Event::ALL.iter().map(|event| event.as_str()).eq(events));

    // States that are not in the table are final.
    for ended in State::ALL
        .into_iter()
        .filter(|state| !states.contains(state))
    {
        assert!(ended.is_end(), "{ended}");
        for event in Event::ALL {
            assert_eq!(next_state(ended, *event), None, "{event} while {ended}");
        }
    }
}

/// Approval by both committees' reviewers is the only event that leads to a state in which shares
/// may be released.
#[test]
fn nothing_is_released_that_was_not_approved() {
    for from in State::ALL.into_iter().filter(|state| !state.may_release()) {
        for event in Event::ALL {
            let next = next_state(from, *event).filter(|next| next.may_release());
            assert!(
                next.is_none() || *event == Event::Approved,
                "{event} while {from}"
            );
        }
    }
}

/// The table in the documentation of `lifecycle.rs` is the specification, so it must list every
/// event.
#[test]
fn the_documentation_has_every_event() {
    let text = include_str!("../lifecycle.rs");
    for event in Event::ALL {
        assert!(text.contains(&format!("//! | `{event}` |")), "{event}");
    }
}
