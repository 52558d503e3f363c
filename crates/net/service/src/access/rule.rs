//! The types from which the tables of permissions are made.

use std::collections::BTreeSet;

use axum::http::Method;
use bailiwick_types::worded_enum;
use serde::{Deserialize, Serialize};
use serde_json::Value;

worded_enum! {
    /// A role in which a caller uses a service or a console. A caller can have several.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum AccessRole {
        /// Any visitor of a console.
        Anyone => "anyone",
        /// A person who has signed in at the console.
        SignedIn => "signed-in",
        /// A service with a certificate of the role `backend`, which is not a shipper.
        Backend => "backend",
        /// A service with a certificate of the role `backend`, which the edge's `store_only` names.
        Shipper => "shipper",
        /// A program that calls the desk with a certificate, and is among the desk's `callers`.
        Program => "program",
        /// A person among the desk's `callers`, whom the trust file lists as a clerk or caseworker.
        Clerk => "clerk",
        /// A person among the desk's `callers`, whom the trust file lists on the rights panel.
        Panel => "panel",
        /// A person whom an approver's trust file lists as a reviewer of that approver.
        Reviewer => "reviewer",
        /// A clerk or caseworker of the recipient's trust file, unless `disclose serve` names only
        /// others.
        AnswerClerk => "answer-clerk",
        /// A certificate of the role `recipient`, whose card is among the desk's `recipients`.
        Recipient => "recipient",
    }
}

worded_enum! {
    /// A requirement that the caller of an HTTP route must meet in addition to having a role.
    ///
    /// Unless it is `Always`, the middleware requires the role in the jurisdiction that the path
    /// names. The route's handler checks the rest.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Condition {
        /// The role is enough, in any jurisdiction.
        Always => "",
        /// The person has the role in the jurisdiction concerned. Lists leave out other ones.
        Jurisdiction => "jurisdiction",
        /// A member of the rights panel reads only orders that have come before the panel.
        BeforePanel => "before the panel",
        /// If the order that a clerk enters is signed, the signing key must be the one that the
        /// desk's register lists for the order's officer.
        RegisteredKey => "registered key",
        /// The request has not been recalled, and its jurisdiction is not frozen.
        NotStopped => "not stopped",
    }
}

/// Says who may take one action.
#[derive(Clone, Copy, Debug)]
pub struct Rule {
    /// The method and the path's pattern, such as `GET /v1/queue`.
    pub action: &'static str,
    /// The roles that may take the action.
    pub roles: &'static [AccessRole],
    /// The requirement that a caller must meet in addition to having one of the roles.
    pub condition: Condition,
    /// The action's name in the access log, if it is recorded there.
    pub logged: Option<&'static str>,
}

impl Rule {
    /// Returns the first of the rule's roles that the caller has.
    pub fn admits(&self, roles: &[AccessRole]) -> Option<AccessRole> {
        self.roles.iter().copied().find(|role| roles.contains(role))
    }
}

/// The rules of one service. An action without a rule is refused to every caller.
#[derive(Clone, Copy, Debug)]
pub struct Table {
    /// The heading under which docs/reference/access.md shows the table.
    pub title: &'static str,
    /// One rule for each action.
    pub rules: &'static [Rule],
}

impl Table {
    /// Returns the rule for a method and a path's pattern. `HEAD` follows the rule for `GET`.
    pub fn rule(&self, method: &Method, pattern: &str) -> Option<&'static Rule> {
        let method = if method == Method::HEAD {
            "GET"
        } else {
            method.as_str()
        };
        self.rules
            .iter()
            .find(|rule| rule.action.split_once(' ') == Some((method, pattern)))
    }

    /// Writes into each operation of an OpenAPI document which roles may call it.
    pub fn add_roles(&self, document: &mut Value) {
        for rule in self.rules {
            let (method, path) = rule.action.split_once(' ').unwrap_or_default();
            let methods = document["paths"].get_mut(path);
            if let Some(operation) =
                methods.and_then(|methods| methods.get_mut(method.to_lowercase()))
            {
                let roles: Vec<&str> = rule.roles.iter().map(|role| role.as_str()).collect();
                operation["description"] = format!("Roles: {}.", roles.join(", ")).into();
                operation["x-roles"] = roles.into();
            }
        }
    }

    /// Compares the table with the actions that a service routes. Returns one line for each action
    /// that only one of them has.
    pub fn differences(&self, routed: impl IntoIterator<Item = String>) -> Vec<String> {
        let routed: BTreeSet<String> = routed.into_iter().collect();
        let listed: BTreeSet<String> = self
            .rules
            .iter()
            .map(|rule| rule.action.to_owned())
            .filter(|action| !action.ends_with(super::ROLES_PATH))
            .collect();
        let unlisted = routed
            .difference(&listed)
            .map(|action| format!("{action} is missing from access/table.rs"));
        let unrouted = listed
            .difference(&routed)
            .map(|action| format!("{action} is in access/table.rs, but has no route"));
        unlisted.chain(unrouted).collect()
    }
}
