//! Builds the desk's OpenAPI document. It adds what the table of routes does not say: the roles,
//! the schemas of the JSON texts inside bodies, and the examples in `examples.json`.

use bailiwick_api::schema::Schemas;
use bailiwick_casework::order_schema::{Findings, Order};
use bailiwick_service::access::table;
use bailiwick_service::http;
use serde_json::Value;

use super::entry_reply::WarningLine;
use super::routes::routes;

const JSON: &str = "application/json";

/// Builds the desk's OpenAPI document.
pub fn openapi() -> Value {
    let title = "Bailiwick intake desk";
    let description = "Orders, requests for disclosure, and what people decided about them. \
        Signed objects travel as their canonical bytes in hexadecimal. A certificate among the \
        desk's `callers` has the role `program`. Only the console acts as `clerk` or `panel`.";
    let mut document = http::document(title, description, &routes());
    table::DESK.add_roles(&mut document);
    add_schemas(&mut document["components"]["schemas"]);
    add_examples(&mut document["paths"]);
    document
}

fn add_schemas(components: &mut Value) {
    let mut schemas = Schemas::default();
    for (object, field, schema) in [
        ("OrderPackage", "order", schemas.of::<Order>()),
        ("EnterRequest", "findings", schemas.of::<Findings>()),
    ] {
        let text = &mut components[object]["properties"][field];
        text["contentMediaType"] = JSON.into();
        text["contentSchema"] = schema;
    }

    let warnings = &mut components["RequestDetail"]["properties"]["warnings"];
    *warnings = schemas.of::<Vec<WarningLine>>();
    warnings["description"] =
        "What may need attention. Present only in the reply to entering a request.".into();

    let lacks_findings = &mut components["RequestDetail"]["properties"]["lacks_findings"];
    *lacks_findings = schemas.of::<bool>();
    lacks_findings["description"] =
        "Whether the order must be entered again with complete findings. Present only \
        in the reply to reading a request, and only if it is true."
            .into();
    if let (Some(all), Value::Object(more)) =
        (components.as_object_mut(), schemas.into_components())
    {
        all.extend(more);
    }
}

fn examples() -> Value {
    serde_json::from_str(include_str!("examples.json")).expect("a test has parsed the examples")
}

fn add_examples(paths: &mut Value) {
    let examples = examples();
    let operations = paths
        .as_object_mut()
        .into_iter()
        .flatten()
        .filter_map(|(_, path)| path.as_object_mut())
        .flatten();
    for (_, operation) in operations {
        let example = &examples[operation["operationId"].as_str().unwrap_or_default()];
        if let Some(body) = example.get("body") {
            operation["requestBody"]["content"][JSON]["example"] = body.clone();
        }
        if let Some(reply) = example.get("reply") {
            operation["responses"]["200"]["content"][JSON]["example"] = reply.clone();
        }
        if let Some(error) = example.get("error") {
            operation["responses"]["4XX"]["content"][JSON]["example"] = error.clone();
        }

        for parameter in operation["parameters"].as_array_mut().into_iter().flatten() {
            let name = parameter["name"].as_str().unwrap_or_default();
            if let Some(value) = example["parameters"].get(name) {
                parameter["example"] = value.clone();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_api::schema::fault;
    use bailiwick_envelope::order::attachments_digest;
    use bailiwick_envelope::sha256;
    use bailiwick_policy::IntakeFindings;
    use base64::prelude::{BASE64_STANDARD, Engine};
    use serde_json::json;

    use super::*;

    /// Counts the examples in `value`, and checks each against the schema beside it.
    fn check_examples(value: &Value, components: &Value) -> usize {
        if let Some(example) = value.get("example") {
            assert_eq!(
                fault(&value["schema"], components, example, ""),
                None,
                "{example}"
            );
            return 1;
        }
        let fields = value.as_object().into_iter().flat_map(|it| it.values());
        let inner = fields.chain(value.as_array().into_iter().flatten());
        inner.map(|it| check_examples(it, components)).sum()
    }

    #[test]
    fn every_example_is_published_and_has_only_described_fields() {
        let document = openapi();
        let mut components = document["components"]["schemas"].clone();
        for schema in components.as_object_mut().expect("schemas").values_mut() {
            schema["additionalProperties"] = false.into();
        }

        let examples = examples();
        let parts = examples
            .as_object()
            .expect("calls")
            .values()
            .flat_map(|call| call.as_object().expect("parts"));
        let written = parts.map(|(name, part)| match name.as_str() {
            "parameters" => part.as_object().expect("parameters").len(),
            _ => 1,
        });
        assert_eq!(
            check_examples(&document["paths"], &components),
            written.sum::<usize>()
        );
    }

    #[test]
    fn the_example_of_an_order_names_the_example_of_a_scan() {
        let examples = examples();
        let text = |pointer| {
            examples
                .pointer(pointer)
                .and_then(Value::as_str)
                .expect(pointer)
        };
        let order = bailiwick_policy::Order::parse(text("/enterRequest/body/package/order"));
        let scan = BASE64_STANDARD.decode(text("/addArrival/body/files/0"));
        let documents = attachments_digest(&[sha256(&scan.expect("base64"))]);
        assert_eq!(order.expect("an order").documents, documents);
        IntakeFindings::parse(text("/enterRequest/body/findings")).expect("findings");
    }

    #[test]
    fn every_call_has_its_roles() {
        let paths = &openapi()["paths"];
        for methods in paths.as_object().expect("paths").values() {
            for operation in methods.as_object().expect("methods").values() {
                assert!(
                    operation["x-roles"][0].is_string(),
                    "{}",
                    operation["operationId"]
                );
            }
        }
        let enter = &paths["/v1/requests/{jurisdiction}"]["post"];
        assert_eq!(enter["x-roles"], json!(["program", "clerk"]));
        assert_eq!(paths["/v1/mail"]["get"]["description"], "Roles: clerk.");
    }
}
