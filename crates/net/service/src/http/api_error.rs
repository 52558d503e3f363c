//! The JSON of a failed call. It extends the released `ErrorBody` with optional fields, so programs
//! that parse that type keep working.

use bailiwick_api::edge::FieldError;
use bailiwick_policy::ErrorCause;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};

/// The body of an HTTP error.
#[derive(Debug, Serialize, Deserialize)]
pub struct ApiErrorBody {
    /// The error.
    pub error: ApiError,
}

/// The error of a failed call, with the details that a program would otherwise have to read from
/// its message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiError {
    /// The field, the code and the message.
    #[serde(flatten)]
    pub basic: FieldError,
    /// The specific cause. It is `None` if there is none, or if this release does not know it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(deserialize_with = "known_cause")]
    pub cause: Option<ErrorCause>,
    /// The line of an uploaded file at which the error was found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<u64>,
    /// The number of records that a request matches at least, if that is more than its cap.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub matched: Option<u32>,
}

impl From<FieldError> for ApiError {
    fn from(basic: FieldError) -> Self {
        Self {
            basic,
            cause: None,
            line: None,
            matched: None,
        }
    }
}

fn known_cause<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<ErrorCause>, D::Error> {
    let word = Option::<String>::deserialize(deserializer)?;
    Ok(word.as_deref().and_then(ErrorCause::from_word))
}

/// Adds the optional fields of [`ApiError`] to the schemas of an OpenAPI document. They extend the
/// schema `FieldError`, because generated clients use that name.
pub(super) fn with_error_details(mut schemas: Value) -> Value {
    if let Some(properties) = schemas.pointer_mut("/FieldError/properties") {
        let causes: Vec<&str> = ErrorCause::ALL.iter().map(|cause| cause.as_str()).collect();
        let description = format!(
            "The specific cause, for errors that share their field and code. Later releases may add to these: {}.",
            causes.join(", ")
        );
        properties["cause"] = json!({ "type": "string", "description": description });
        properties["line"] = json!({
            "type": "integer",
            "minimum": 0,
            "description": "The line of an uploaded file at which the error was found.",
        });

        properties["matched"] = json!({
            "type": "integer",
            "minimum": 0,
            "description": "The number of records that a request matches at least, if that is more than its cap.",
        });
    }

    schemas
}

#[cfg(test)]
mod tests {
    use bailiwick_api::edge::ErrorBody;
    use bailiwick_api::schema::Schemas;

    use super::*;

    #[test]
    fn the_details_are_optional_and_documented() {
        let basic = FieldError::new("list", "malformed", "no");
        let mut error = ApiError::from(basic.clone());
        assert_eq!(json!(error), json!(basic));

        error.cause = Some(ErrorCause::NoAccountColumn);
        error.line = Some(3);
        error.matched = Some(140);

        let mut body = json!(ApiErrorBody { error });
        assert_eq!(body["error"]["cause"], "no_account_column");
        let released = ErrorBody::deserialize(&body).expect("the released type");
        assert_eq!(released.error, basic);

        let mut schemas = Schemas::default();
        schemas.of::<ErrorBody>();
        let schemas = with_error_details(schemas.into_components());
        let documented = &schemas["FieldError"]["properties"];
        for field in body["error"].as_object().expect("an object").keys() {
            assert!(documented.get(field).is_some(), "{field}");
        }

        body["error"]["cause"] = "of_a_later_release".into();
        let parsed = ApiErrorBody::deserialize(&body).expect("an error").error;
        assert_eq!((parsed.cause, parsed.line), (None, Some(3)));
    }
}
