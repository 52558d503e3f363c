//! Generates HTTP calls from an OpenAPI document, both valid and slightly corrupted. A service must
//! answer each as the document specifies, and never with a server error.

use std::collections::BTreeMap;

use anyhow::{Context, ensure};
use bailiwick_api::schema::fault;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Map, Value, json};

use crate::https::HttpsClient;

/// A generator of calls. The same seed produces the same calls.
pub struct Fuzzer {
    document: Value,
    rng: StdRng,
    /// Values worth trying, by field name. Other fields get a few generic values of their type.
    known: BTreeMap<&'static str, Vec<Value>>,
}

/// An HTTP request that is ready to be sent.
struct Call {
    method: String,
    target: String,
    body: Vec<u8>,
}

impl Fuzzer {
    /// Creates a fuzzer for an OpenAPI document.
    pub fn new(document: Value, seed: u64, known: BTreeMap<&'static str, Vec<Value>>) -> Self {
        let rng = StdRng::seed_from_u64(seed);
        Self {
            document,
            rng,
            known,
        }
    }

    /// Calls every operation `calls` times. Returns how often each status code was received.
    ///
    /// # Errors
    /// Names the first call that got a 5xx status, or a response that does not match the document.
    pub async fn run(
        &mut self,
        client: &mut HttpsClient,
        calls: usize,
    ) -> anyhow::Result<BTreeMap<u16, usize>> {
        let mut seen = BTreeMap::new();
        let paths = self.document["paths"].as_object().context("paths")?.clone();
        for (path, methods) in &paths {
            for (method, operation) in methods.as_object().context("methods")? {
                for _ in 0..calls {
                    let call = self.call(path, method, operation);
                    let answered = client.send(&call.method, &call.target, &call.body).await;
                    let shown = || {
                        let body: String = String::from_utf8_lossy(&call.body)
                            .chars()
                            .take(400)
                            .collect();
                        format!("{} {} {body}", call.method, call.target)
                    };

                    let (status, text) = answered.with_context(shown)?;
                    self.check(operation, status, &text).with_context(shown)?;
                    *seen.entry(status).or_default() += 1;
                }
            }
        }

        Ok(seen)
    }

    fn check(&self, operation: &Value, status: u16, text: &str) -> anyhow::Result<()> {
        ensure!(status < 500, "answered {status}: {text}");
        let exact = &operation["responses"][status.to_string()];
        let response = if exact.is_null() {
            &operation["responses"][format!("{}XX", status / 100)]
        } else {
            exact
        };
        ensure!(!response.is_null(), "{status} is not documented: {text}");
        let schema = &response["content"]["application/json"]["schema"];
        let body = serde_json::from_str(text).with_context(|| format!("{status}: {text}"))?;
        let components = &self.document["components"]["schemas"];
        let wrong = fault(schema, components, &body, "");
        ensure!(wrong.is_none(), "{status}: {wrong:?} in {text}");
        Ok(())
    }

    fn call(&mut self, path: &str, method: &str, operation: &Value) -> Call {
        let mut target = path.to_owned();
        let mut query = Vec::new();
        let parameters = operation["parameters"]
            .as_array()
            .cloned()
            .unwrap_or_default();
        for parameter in parameters {
            let name = parameter["name"].as_str().unwrap_or_default().to_owned();
            let value = match self.rng.random_range(0..8) {
                0 => self.garbage(),
                _ => self.value(&name, &parameter["schema"]),
            };

            let text = match &value {
                Value::Null => continue,
                Value::String(text) => text.clone(),
                other => other.to_string(),
            };

            // Limit the length, because the HTTP server rejects a longer request line before any
            // handler runs.
            let text: String = text
                .bytes()
                .take(1000)
                .map(|byte| format!("%{byte:02x}"))
                .collect();

            if parameter["in"] == "path" {
                target = target.replace(&format!("{{{name}}}"), &text)
            } else {
                query.push(format!("{name}={text}"))
            }
        }

        if !query.is_empty() {
            target = format!("{target}?{}", query.join("&"));
        }

        let schema = &operation["requestBody"]["content"]["application/json"]["schema"];
        let body = if schema.is_null() {
            Vec::new()
        } else {
            self.body(schema)
        };

        Call {
            method: method.to_uppercase(),
            target,
            body,
        }
    }

    /// Returns a body for the schema, which is corrupted in three out of four cases.
    fn body(&mut self, schema: &Value) -> Vec<u8> {
        let mut body = self.value("", schema);
        match self.rng.random_range(0..4) {
            0 => {}
            1 => {
                let mut bytes = body.to_string().into_bytes();
                let at = self.rng.random_range(0..bytes.len());
                bytes[at] = self.rng.random();
                return bytes;
            }
            2 => self.spoil(&mut body),
            _ => {
                self.spoil(&mut body);
                self.spoil(&mut body);
            }
        }

        body.to_string().into_bytes()
    }

    /// Replaces, removes or adds a value at a random place in `value`.
    fn spoil(&mut self, value: &mut Value) {
        let deeper = self.rng.random_range(0..3) > 0;
        match value {
            Value::Array(items) if deeper && !items.is_empty() => {
                let at = self.rng.random_range(0..items.len());
                self.spoil(&mut items[at]);
            }
            Value::Object(fields) if !fields.is_empty() => {
                let at = self.rng.random_range(0..fields.len());
                let name = fields.keys().nth(at).cloned().unwrap_or_default();
                match self.rng.random_range(0..4) {
                    0 => drop(fields.remove(&name)),
                    1 => drop(fields.insert("more".to_owned(), json!(1))),
                    _ => self.spoil(&mut fields[&name]),
                }
            }
            other => *other = self.garbage(),
        }
    }

    fn garbage(&mut self) -> Value {
        let deep = (0..200).fold(json!(1), |inner, _| json!([inner]));
        let choices = [
            Value::Null,
            json!(-1),
            json!(1.5),
            json!(u64::MAX),
            json!(true),
            json!(""),
            json!("\u{0}\u{feff}é%&=+/.."),
            json!("x".repeat(70_000)),
            json!([]),
            json!({}),
            deep,
        ];
        let at = self.rng.random_range(0..choices.len());
        choices[at].clone()
    }

    /// Generates a value that matches `schema`, for the field `name`.
    fn value(&mut self, name: &str, schema: &Value) -> Value {
        if let Some(reference) = schema["$ref"].as_str() {
            let schema = reference.rsplit('/').next().unwrap_or_default();
            let schema = self.document["components"]["schemas"][schema].clone();
            return self.value(name, &schema);
        }

        if let Some(known) = self.known.get(name)
            && self.rng.random_range(0..4) > 0
        {
            let at = self.rng.random_range(0..known.len());
            return known[at].clone();
        }

        let choices = ["anyOf", "oneOf", "enum"]
            .into_iter()
            .find_map(|keyword| schema[keyword].as_array());
        if let Some(choices) = choices {
            let choice = choices[self.rng.random_range(0..choices.len())].clone();
            return if schema["enum"].is_null() {
                self.value(name, &choice)
            } else {
                choice
            };
        }

        match schema["type"].as_str().unwrap_or_default() {
            "object" => {
                let fields = schema["properties"]
                    .as_object()
                    .cloned()
                    .unwrap_or_default()
                    .into_iter()
                    .map(|(name, schema)| {
                        let value = self.value(&name, &schema);
                        (name, value)
                    });
                Value::Object(fields.collect::<Map<_, _>>())
            }
            "array" => {
                let count = self.rng.random_range(0..3);
                (0..count)
                    .map(|_| self.value(name, &schema["items"]))
                    .collect()
            }
            "integer" => {
                let high = schema["maximum"].as_u64().unwrap_or(100);
                let number = self.rng.random_range(0..=high);
                json!(if self.rng.random() {
                    number
                } else {
                    number.min(3)
                })
            }
            "boolean" => json!(self.rng.random::<bool>()),
            "string" => self.text(schema["format"].as_str().unwrap_or_default()),
            _ => Value::Null,
        }
    }

    fn text(&mut self, format: &str) -> Value {
        match format {
            "jurisdiction" => json!(["FR", "DE", "US", "GB"][self.rng.random_range(0..4)]),
            "date-time" => json!("2026-11-24T08:00:00Z"),
            "request-id" | "hold-id" | "digest" => {
                json!(hex::encode(self.rng.random::<[u8; 32]>()))
            }
            "name" => json!("tribunal-paris"),
            "uuid" => json!("0e3f5a1c-9d2b-4c6e-8f70-123456789abc"),
            _ => json!(["a", "a few words", "2026-11-24T08:00:00Z"][self.rng.random_range(0..3)]),
        }
    }
}
