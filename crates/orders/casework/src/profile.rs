//! The client profile: a file that gives the caller's identity, the cluster's addresses, and the
//! paths of the caller's key files. Unknown keys are rejected, and paths are relative to the file.
//!
//! The configuration of services is in `bailiwick_service::config`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use bailiwick_answer::authenticity::CertificateText;
use bailiwick_client::{JurisdictionTrust, TrustFile};
use bailiwick_daemon::config::require_revocations;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy, chain};
use bailiwick_daemon::files::{read_pseudonym_key, read_secret};
use bailiwick_daemon::joined::{MemberFolder, complete};
use bailiwick_daemon::terminal;
use bailiwick_envelope::SigningKey;
use bailiwick_policy::vocabulary::EncryptionForm;
use bailiwick_policy::{Policy, Register};
use bailiwick_threshold::{DecapsulationKey, PseudonymKey};
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Jurisdiction, Name, Role, Slot};
use serde::{Deserialize, Serialize};

use crate::files;

/// A client profile.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Profile {
    /// The caller's id, as in its certificate.
    pub name: Name,
    /// The trust domain that all certificates of the cluster share.
    pub trust_domain: Name,
    /// The `host:port` of some vaults, through which the rest of the cluster is found.
    #[serde(default)]
    pub seeds: Vec<String>,
    /// The jurisdiction for commands that name none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub jurisdiction: Option<Jurisdiction>,
    /// The address of an edge, as `https://host:port`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edge: Option<String>,
    /// The address of the intake desk, as `https://host:port`. Commands answer no order while it
    /// has an unread e-mail about it, or does not answer. A bundle supplies its first desk.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub desk: Option<String>,
    /// The caller's own trust file, which says whose key certificates and cosignatures it accepts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trust: Option<PathBuf>,
    /// The folder with the policies, each named `<CODE>.toml`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policies: Option<PathBuf>,
    /// The provider's name and address for letters to authorities, as a list of lines.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub letterhead: Vec<String>,
    /// The name and position of the person who signs answers and letters, a line for each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub signatory: Vec<String>,
    /// How answers usually reach authorities, as their manifests state it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delivery: Option<String>,
    /// The register of authorities, from which letters take an authority's title.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub register: Option<PathBuf>,
    /// The file with a recipient's private key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recipient_key: Option<PathBuf>,
    /// The folder of the access log in which `disclose` records who opened records. The default is
    /// `~/.local/state/bailiwick/access-log`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_log: Option<PathBuf>,
    /// The file with a caseworker's private key, which signs statements. For reviewers and the
    /// rights panel, the default is the key in their own section.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caseworker_key: Option<PathBuf>,
    /// The file with an operator's or intake service's private key, which signs commands that
    /// destroy or unlock data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signing_key: Option<PathBuf>,
    /// A reviewer's key, and the approver for which they decide.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reviewer: Option<ReviewerSection>,
    /// The key and seat of a member of the rights panel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub panel: Option<PanelSection>,
    /// The TLS certificate and key, and the certificate authorities to accept.
    pub tls: TlsFiles,
    /// A table with the path of each jurisdiction's pseudonym key. Only edges, intake, auditors,
    /// approvers and the recipients of searches have these keys.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub pseudonym_keys: BTreeMap<String, PathBuf>,
    /// A table with a recipient's own text for the certificate of authenticity, for each state that
    /// issues orders. A text can have a `title`, and the lists `statements`, `prompt_records` and
    /// `declaration`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub certificate_texts: BTreeMap<Jurisdiction, CertificateText>,
}

/// A reviewer's signing key, and the approver for which the reviewer decides.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReviewerSection {
    /// The reviewer's committee: `workflow` or `legal-review`.
    pub role: Role,
    /// The slot of the approver for which the reviewer decides.
    pub slot: Slot,
    /// The person's id, as in trust files.
    pub person: Name,
    /// The file with the reviewer's private key, from `bailiwick key generate reviewer`.
    pub key: PathBuf,
}

/// The seat and signing key of a member of the rights panel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PanelSection {
    /// The person's seat, as enrolled.
    pub seat: Slot,
    /// The file with the person's private key, as 64 hexadecimal digits.
    pub key: PathBuf,
}

impl Profile {
    /// Reads and checks a profile.
    ///
    /// # Errors
    /// [`Failure`] (usage) names the file and what is wrong with it.
    pub fn load(path: &Path) -> Result<Self, Failure> {
        let text = std::fs::read_to_string(path).for_file(path)?;
        if let Ok(Some(joined)) = MemberFolder::from_config(path)
            && let Err(error) = joined.refresh()
        {
            terminal::note(&format!("warning: {error:#}"));
        }
        Self::check(&text, path).or_usage(
            format!("{} is not a valid profile", path.display()),
            "compare it with the samples config/profile-*.toml",
        )
    }

    /// Parses the `text` of the file at `path`, and checks that its settings are safe.
    ///
    /// # Errors
    /// Returns a one-line description of the problem.
    pub fn check(text: &str, path: &Path) -> Result<Self, String> {
        let base = path.parent().unwrap_or(Path::new("."));
        let mut profile = Self::parse_as_written(text, base)?;
        require_revocations(path, &profile.trust_domain, &profile.tls)
            .map_err(|error| chain(&error))?;
        profile.rebase(base);
        Ok(profile)
    }

    /// Parses a profile whose paths are relative to `base`.
    ///
    /// # Errors
    /// Returns a one-line description of the problem.
    pub fn parse(text: &str, base: &Path) -> Result<Self, String> {
        let mut profile = Self::parse_as_written(text, base)?;
        profile.rebase(base);
        Ok(profile)
    }

    fn parse_as_written(text: &str, base: &Path) -> Result<Self, String> {
        let text = complete(text, base).map_err(|error| format!("bundle: {error:#}"))?;
        let profile: Self = toml::from_str(&text).map_err(|error| chain(&error))?;
        for jurisdiction in profile.pseudonym_keys.keys() {
            jurisdiction
                .parse::<Jurisdiction>()
                .map_err(|error| format!("pseudonym_keys: {jurisdiction}: {error}"))?;
        }
        Ok(profile)
    }

    fn rebase(&mut self, base: &Path) {
        self.tls.rebase(base);
        let optional = [
            &mut self.trust,
            &mut self.policies,
            &mut self.register,
            &mut self.recipient_key,
            &mut self.access_log,
            &mut self.caseworker_key,
            &mut self.signing_key,
        ];

        let reviewer = self.reviewer.as_mut().map(|section| &mut section.key);
        let panel = self.panel.as_mut().map(|section| &mut section.key);
        let paths = optional
            .into_iter()
            .filter_map(Option::as_mut)
            .chain(reviewer)
            .chain(panel)
            .chain(self.pseudonym_keys.values_mut());

        for path in paths {
            *path = base.join(&*path);
        }
    }

    /// Returns the `named` jurisdiction, or the profile's default.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if neither is set.
    pub fn jurisdiction_or(&self, named: Option<Jurisdiction>) -> Result<Jurisdiction, Failure> {
        named.or(self.jurisdiction).ok_or_else(|| {
            Failure::usage(
                "no jurisdiction was given",
                "neither the command nor the profile names a jurisdiction",
                "give --jurisdiction CODE",
            )
        })
    }

    /// Returns the jurisdictions for which the profile has a pseudonym key, and in which it can
    /// therefore enter requests.
    pub fn keyed_jurisdictions(&self) -> impl Iterator<Item = Jurisdiction> {
        self.pseudonym_keys
            .keys()
            .filter_map(|code| code.parse().ok())
    }

    /// Reads the caller's own trust file.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if the profile names no trust file, or the file is invalid.
    pub fn trust_file(&self) -> Result<TrustFile, Failure> {
        let path = self
            .trust
            .as_ref()
            .ok_or_else(|| missing("trust", "a trust file"))?;
        read_trust(path)
    }

    /// Reads a jurisdiction's section of the caller's own trust file.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if the file does not list the jurisdiction.
    pub fn trust_of(&self, jurisdiction: Jurisdiction) -> Result<JurisdictionTrust, Failure> {
        let trust = self.trust_file()?;
        trusted(&trust, jurisdiction).cloned()
    }

    /// Reads a jurisdiction's policy from the `named` file, or by default from the profile's policy
    /// folder.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] that names the file and the problem.
    pub fn policy(
        &self,
        jurisdiction: Jurisdiction,
        named: Option<&Path>,
    ) -> Result<Policy, Failure> {
        let path = match (named, &self.policies) {
            (Some(path), _) => path.to_owned(),
            (None, Some(folder)) => folder.join(format!("{jurisdiction}.toml")),
            (None, None) => return Err(missing("policies", "a folder of policies")),
        };
        read_policy(&path, jurisdiction)
    }

    /// Reads the policy that defines the instruments of `forum`, for a request in `custody`. That
    /// is the forum's own policy. If it has none, it is the policy of `custody`, which must admit
    /// the forum's European orders.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if a file cannot be read, or no policy covers the forum.
    pub fn forum_policy(
        &self,
        forum: Jurisdiction,
        custody: Jurisdiction,
    ) -> Result<Policy, Failure> {
        let lacks_file = |folder: &PathBuf| !folder.join(format!("{forum}.toml")).exists();
        if forum == custody || !self.policies.as_ref().is_some_and(lacks_file) {
            return self.policy(forum, None);
        }

        let policy = self.policy(custody, None)?;
        if policy.stands_in_for(forum) {
            return Ok(policy);
        }

        Err(Failure::usage(
            format!("{custody} cannot answer an order of {forum}"),
            format!(
                "you have no policy of {forum}, and the policy of {custody} does not answer it \
                 without one (`reach.european`)"
            ),
            "check the order's state; if it is right, refer the authority to mutual legal \
             assistance, or have the policy changed",
        ))
    }

    /// Returns an authority's display name for letters. A text that is not an id stays as it is.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if the profile's register cannot be read.
    pub fn authority(&self, named: String) -> Result<String, Failure> {
        let Ok(id) = named.parse::<Name>() else {
            return Ok(named);
        };
        let title = self.read_register()?.titles().get(&id).cloned();
        Ok(crate::display_name::display_name(&id, title.as_deref()))
    }

    /// Looks up the form of encryption that an authority needs. Without a register, it is the
    /// default.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if the profile's register cannot be read.
    pub fn encryption(&self, authority: &Name) -> Result<EncryptionForm, Failure> {
        Ok(self.read_register()?.encryption(authority))
    }

    /// Reads the profile's register, which is empty if the profile names none.
    pub(crate) fn read_register(&self) -> Result<Register, Failure> {
        match &self.register {
            Some(file) => files::parse(file, Register::parse),
            None => Ok(Register::default()),
        }
    }

    /// Returns the profile's reviewer section, and reads the reviewer's key.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile has no reviewer, or the key file is invalid.
    pub fn reviewer(&self) -> Result<(&ReviewerSection, SigningKey), Failure> {
        let section = self
            .reviewer
            .as_ref()
            .ok_or_else(|| missing("reviewer", "a reviewer"))?;
        let key = bailiwick_daemon::files::read_signing_key(&section.key).for_file(&section.key)?;
        Ok((section, key))
    }

    /// Returns the caller's seat on the rights panel, and reads the key for it.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile has no seat of the panel, or the key file is invalid.
    pub fn panel(&self) -> Result<(Slot, SigningKey), Failure> {
        let what = "a person of the rights panel";
        let section = self.panel.as_ref().ok_or_else(|| missing("panel", what))?;
        let key = bailiwick_daemon::files::read_signing_key(&section.key).for_file(&section.key)?;
        Ok((section.seat, key))
    }

    /// Reads the key that signs commands, if the profile has one.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the key file is invalid.
    pub fn signing_key(&self) -> Result<Option<SigningKey>, Failure> {
        self.signing_key
            .as_ref()
            .map(|path| bailiwick_daemon::files::read_signing_key(path).for_file(path))
            .transpose()
    }

    /// Reads the key that signs statements: the caseworker's key, or failing that the reviewer's or
    /// the panel member's.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile has none, or the key file is invalid.
    pub fn statement_key(&self) -> Result<SigningKey, Failure> {
        let reviewer = self.reviewer.as_ref().map(|section| &section.key);
        let panel = self.panel.as_ref().map(|section| &section.key);
        let path = self
            .caseworker_key
            .as_ref()
            .or(reviewer)
            .or(panel)
            .ok_or_else(|| missing("caseworker_key", "a caseworker's private key"))?;
        bailiwick_daemon::files::read_signing_key(path).for_file(path)
    }
}

/// Reads a jurisdiction's policy.
///
/// # Errors
/// [`Failure`] (usage) names the file and what is wrong with it.
pub fn read_policy(path: &Path, jurisdiction: Jurisdiction) -> Result<Policy, Failure> {
    let policy = files::parse(path, Policy::parse)?;
    if policy.jurisdiction() != jurisdiction {
        let why = format!("it is the policy for {}", policy.jurisdiction());
        let what = format!("{} is not {jurisdiction}'s policy", path.display());
        return Err(Failure::usage(
            what,
            why,
            "give the policy file for this jurisdiction",
        ));
    }
    Ok(policy)
}

/// Reads and checks a trust file.
///
/// # Errors
/// [`Failure`] (usage) names the file and what is wrong with it.
pub fn read_trust(path: &Path) -> Result<TrustFile, Failure> {
    let form: TrustFile = files::parse(path, |text| toml::from_str(text))?;
    form.check().for_file(path)
}

/// Returns a jurisdiction's section of a trust file that has already been read.
///
/// # Errors
/// Returns a usage [`Failure`] if the file does not list the jurisdiction.
pub fn trusted(
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
) -> Result<&JurisdictionTrust, Failure> {
    trust.jurisdiction(jurisdiction).ok_or_else(|| {
        Failure::usage(
            format!("the trust file does not list {jurisdiction}"),
            "without it, this program does not know which members to trust there",
            "add the jurisdiction, with the keys that its members gave you in person",
        )
    })
}

/// Builds the error for a profile that lacks the setting `key`. `what` describes why the command
/// needs it.
pub fn missing(key: &str, what: &str) -> Failure {
    Failure::usage(
        format!("the profile has no `{key}`"),
        format!("this command needs {what}"),
        format!("add `{key}` to the profile, or use a profile that has it"),
    )
}

/// Reads a jurisdiction's pseudonym key from the file that the profile names.
///
/// # Errors
/// [`Failure`] (usage) when the profile has none.
pub fn pseudonym_key(
    profile: &Profile,
    jurisdiction: Jurisdiction,
) -> Result<PseudonymKey, Failure> {
    let path = profile
        .pseudonym_keys
        .get(jurisdiction.as_str())
        .ok_or_else(|| {
            missing(
                "pseudonym_keys",
                &format!("the pseudonym key of {jurisdiction}"),
            )
        })?;
    read_pseudonym_key(path).for_file(path)
}

/// Reads the recipient's private key from the file that the profile names.
///
/// # Errors
/// [`Failure`] (usage) when the profile has none.
pub fn recipient_key(profile: &Profile) -> Result<DecapsulationKey, Failure> {
    let path = profile
        .recipient_key
        .as_ref()
        .ok_or_else(|| missing("recipient_key", "a recipient's private key"))?;
    let secret = read_secret(path).for_file(path)?;
    Ok(DecapsulationKey::from_bytes(&secret))
}

/// Reads the policies of all jurisdictions for which the profile has a pseudonym key. Policies that
/// cannot be read are skipped.
pub fn policies(profile: &Profile) -> Vec<Policy> {
    profile
        .keyed_jurisdictions()
        .filter_map(|jurisdiction| profile.policy(jurisdiction, None).ok())
        .collect()
}

/// Works like [`policies`], and adds the policy of `forum` if the profile has no key for that
/// state. The lead of that state's orders follows from the result.
pub fn policies_for(profile: &Profile, forum: Jurisdiction) -> Vec<Policy> {
    let mut all = policies(profile);
    if all.iter().all(|policy| policy.jurisdiction() != forum) {
        all.extend(profile.policy(forum, None).ok());
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = include_str!("../../../../config/profile-panel.toml");
    const LISTS: &str = "revocations = \"/etc/bailiwick/tls/revocations.pem\"";

    #[test]
    fn a_hand_written_profile_for_real_records_says_whether_it_checks_revocations() {
        let check = |domain: &str, line: &str| {
            let text = SAMPLE
                .replace("\"bailiwick.example\"", &format!("\"{domain}\""))
                .replace(LISTS, line);
            let profile = Profile::check(&text, Path::new("profile.toml"))?;
            Ok::<_, String>(profile.tls.revocations.is_some())
        };

        assert_eq!(check("example.org", LISTS), Ok(true));
        assert_eq!(check("example.org", "revocations = \"none\""), Ok(false));
        assert_eq!(check("bailiwick.example", ""), Ok(false));
        let error = check("example.org", "").expect_err("a refusal");
        assert!(error.contains("tls.revocations"), "{error}");
    }
}
