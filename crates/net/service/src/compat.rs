//! Reads the facts that services of earlier releases report only in their messages.

use bailiwick_api::Refusal;
use bailiwick_client::VaultRefusal;
use bailiwick_types::RejectionCode;

use crate::http::ApiError;

impl ApiError {
    /// Returns how many records a request matches at least, if it was refused for matching too
    /// many.
    pub fn matched_records(&self) -> Option<u32> {
        let code = RejectionCode::RequestOverCap;
        if self.matched.is_some() || self.basic.code != code.as_str() {
            return self.matched;
        }
        // An earlier desk only passes on the vault's message.
        let message = self.basic.message.clone();
        match VaultRefusal::from(&Refusal::Rejected { code, message }) {
            VaultRefusal::OverCap { found, .. } => Some(found),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use axum::response::IntoResponse;
    use bailiwick_api::edge::FieldError;
    use bailiwick_client::CallFailure;
    use bailiwick_daemon::health::{HealthReport, HealthState};
    use serde_json::json;

    use super::*;
    use crate::http::{ApiErrorBody, Problem};

    #[tokio::test]
    async fn the_number_of_matches_does_not_depend_on_the_message() {
        let refusal = VaultRefusal::OverCap {
            found: 140,
            cap: 100,
        };
        let response = Problem::from(CallFailure::Refused(refusal.into())).into_response();
        let body = axum::body::to_bytes(response.into_body(), 4096)
            .await
            .expect("a body");
        let mut error = serde_json::from_slice::<ApiErrorBody>(&body)
            .expect("an error")
            .error;
        error.basic.message = "la limite de 100 est dépassée".to_owned();
        assert_eq!(error.matched_records(), Some(140));
    }

    #[test]
    fn an_earlier_desk_has_the_number_of_matches_in_its_message() {
        let message = "the scope selects 140 records, more than the cap of 100";
        let matched =
            |code| ApiError::from(FieldError::new("request", code, message)).matched_records();
        assert_eq!(matched("request-over-cap"), Some(140));
        assert_eq!(matched("not_found"), None);
    }

    #[test]
    fn only_a_report_without_the_field_is_searched_for_damage() {
        let has_damage = |line: &str, damaged: Option<bool>| {
            let mut report: HealthReport = serde_json::from_value(json!({
                "service": "vault", "name": "vault-1", "standing": HealthState::NotReady,
                "initialized": true, "standby": false, "missing": [line],
                "version": "1.1.0", "server_time_utc": 0,
            }))
            .expect("a released report");
            report.damaged = damaged;

            report.has_damage()
        };
        assert!(has_damage("FR/0: kaputt", Some(true)));
        assert!(!has_damage(
            "FR/0: no leader; nothing is damaged",
            Some(false)
        ));
        assert!(has_damage(
            "FR/0: records.redb is damaged at offset 0",
            None
        ));
        assert!(!has_damage("FR/0: no leader", None));
    }
}
