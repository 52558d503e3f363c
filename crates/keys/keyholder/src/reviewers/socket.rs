//! Takes a console's questions on the local socket.

use std::io;
use std::sync::Arc;

use bailiwick_daemon::config::ConsoleSection;
use bailiwick_daemon::http::local::{person_from_headers, serve_socket};
use bailiwick_daemon::http::{Call, Reply, StatusCode, reply, serve_calls, text_reply};
use bailiwick_types::Name;
use http_body_util::BodyExt;
use tokio_util::sync::CancellationToken;

use super::Questions;
use super::protocol::QUESTION_PATH;

/// The maximum size of a question. The largest is a written objection, of 128 KiB.
const QUESTION_BYTES: usize = 1 << 20;

/// Starts to answer questions, and nothing else, on the console's socket.
pub(crate) fn serve_questions(
    questions: Arc<Questions>,
    section: &ConsoleSection,
    _trust_domain: &Name,
    stop: CancellationToken,
) -> io::Result<()> {
    let handler = move |call: Call| answer(questions.clone(), call);
    let ends = stop.clone();
    serve_socket(section, stop, move |stream| {
        serve_calls(stream, handler.clone(), ends.clone())
    })?;
    Ok(())
}

async fn answer(questions: Arc<Questions>, call: Call) -> Reply {
    let (head, mut body) = call.into_parts();
    let mut question = Vec::new();
    while let Some(frame) = body.frame().await {
        let Ok(frame) = frame else {
            return text_reply(StatusCode::BAD_REQUEST, "the call broke off\n");
        };
        question.extend_from_slice(&frame.into_data().unwrap_or_default());
        if question.len() > QUESTION_BYTES {
            return text_reply(StatusCode::PAYLOAD_TOO_LARGE, "more than 1 MiB\n");
        }
    }

    if head.uri.path() != QUESTION_PATH {
        let reason =
            "a key holder has no routes: upgrade the console, or run `bailiwick approver`\n";
        return text_reply(StatusCode::MISDIRECTED_REQUEST, reason);
    }

    let Some(person) = person_from_headers(&head.headers) else {
        return text_reply(
            StatusCode::BAD_REQUEST,
            "name the person who signed in, exactly once\n",
        );
    };

    let answer = questions.answer(person, question).await;
    reply(StatusCode::OK, "application/octet-stream", answer)
}
