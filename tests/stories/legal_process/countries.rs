//! The five shipped policies, each with who orders what under it. What is expected of an order is stated
//! here, country by country; the story itself is the same for all.

use bailiwick_api::request::RequestState;
use bailiwick_envelope::approval::RefusalCode;

/// An authority in the role in which the register has it.
pub(crate) struct Authority {
    /// Its name.
    pub(crate) name: &'static str,
    /// Its role.
    pub(crate) kind: &'static str,
}

/// An instrument and the law that its orders cite.
pub(crate) struct Instrument {
    /// The policy's name of it.
    pub(crate) name: &'static str,
    /// The law.
    pub(crate) basis: &'static str,
}

/// A country and its policy.
pub(crate) struct Country {
    /// The policy's file in `config/policies`.
    pub(crate) file: &'static str,
    /// The jurisdiction.
    pub(crate) code: &'static str,
    /// Who orders a history of addresses.
    pub(crate) court: Authority,
    /// By which instrument.
    pub(crate) history: Instrument,
    /// Who claims emergencies: two, where one officer may claim one a day.
    pub(crate) urgent: [Authority; 2],
    /// By which instrument an address is attributed to a user.
    pub(crate) identify: Instrument,
    /// Who validates what the issuer may not order alone, and an emergency afterwards.
    pub(crate) validator: Authority,
    /// Whether the court's orders need that validation, too.
    pub(crate) always_validated: bool,
    /// An offence whose only conduct is speech.
    pub(crate) speech: &'static str,
    /// An offence for which nothing is disclosed, with the code.
    pub(crate) refused: (&'static str, RefusalCode),
    /// Whom an ordinary order for a history waits for before its reviewers.
    pub(crate) history_waits_for: &'static [RequestState],
    /// The same of an order that only identifies.
    pub(crate) identify_waits_for: &'static [RequestState],
}

const fn authority(name: &'static str, kind: &'static str) -> Authority {
    Authority { name, kind }
}

const fn instrument(name: &'static str, basis: &'static str) -> Instrument {
    Instrument { name, basis }
}

const POLITICAL: (&str, RefusalCode) = ("insulting-the-state", RefusalCode::PoliticalOffence);

/// All five.
pub(crate) const COUNTRIES: [Country; 5] = [
    Country {
        file: "FR",
        code: "FR",
        court: authority("tribunal-paris", "court"),
        history: instrument("requisition", "CPP 60-1"),
        urgent: [
            authority("police-judiciaire", "police"),
            authority("police-judiciaire", "police"),
        ],
        identify: instrument("requisition", "CPP 60-1"),
        validator: authority("tribunal-paris", "court"),
        always_validated: false,
        speech: "defamation",
        refused: POLITICAL,
        history_waits_for: &[],
        identify_waits_for: &[],
    },
    // The European Production Order: the issuing authority notifies the enforcing one of every order for traffic data.
    // Reviewers decide meanwhile, and the release waits.
    Country {
        file: "EU",
        code: "DE",
        court: authority("amtsgericht-berlin", "court"),
        history: instrument("european-production-order", "Regulation (EU) 2023/1543"),
        urgent: [
            authority("polizei-berlin", "police"),
            authority("polizei-berlin", "police"),
        ],
        identify: instrument("european-production-order", "Regulation (EU) 2023/1543"),
        validator: authority("amtsgericht-berlin", "court"),
        always_validated: false,
        speech: "incitement",
        refused: POLITICAL,
        history_waits_for: &[],
        identify_waits_for: &[],
    },
    Country {
        file: "US",
        code: "US",
        court: authority("district-court-sdny", "court"),
        history: instrument("court-order-2703d", "18 USC 2703(d)"),
        urgent: [authority("fbi", "agency"), authority("fbi", "agency")],
        identify: instrument("emergency-disclosure", "18 USC 2702(c)(4)"),
        validator: authority("district-court-sdny", "court"),
        always_validated: false,
        speech: "seditious-speech",
        refused: ("apostasy", RefusalCode::FundamentalRights),
        history_waits_for: &[],
        identify_waits_for: &[],
    },
    // Authorities apply; an independent authoriser decides.
    Country {
        file: "GB",
        code: "GB",
        court: authority("metropolitan-police", "police"),
        history: instrument("part-3-authorisation", "IPA 2016"),
        urgent: [
            authority("national-crime-agency", "agency"),
            authority("national-crime-agency", "agency"),
        ],
        identify: instrument("part-3-authorisation", "IPA 2016"),
        validator: authority("communications-data-office", "independent-authoriser"),
        always_validated: true,
        speech: "malicious-communication",
        refused: POLITICAL,
        history_waits_for: &[],
        identify_waits_for: &[],
    },
    // Every case goes to the rights panel, and all three of each committee must approve.
    Country {
        file: "AE",
        code: "AE",
        court: authority("dubai-court", "court"),
        history: instrument("court-order", "Federal Decree-Law 34/2021"),
        urgent: [
            authority("dubai-public-prosecution", "prosecutor"),
            authority("sharjah-public-prosecution", "prosecutor"),
        ],
        identify: instrument("urgent-prosecution-order", "Federal Decree-Law 34/2021"),
        validator: authority("dubai-court", "court"),
        always_validated: false,
        speech: "rumours",
        refused: (
            "criticism-of-the-government",
            RefusalCode::PressOrExpression,
        ),
        history_waits_for: &[RequestState::Escalated],
        identify_waits_for: &[RequestState::Escalated],
    },
];

impl Country {
    /// Every authority that has a part in its stories, each once.
    pub(crate) fn authorities(&self) -> Vec<&Authority> {
        let mut all: Vec<_> = [&self.court, &self.validator]
            .into_iter()
            .chain(&self.urgent)
            .collect();
        all.sort_by_key(|authority| authority.name);
        all.dedup_by_key(|authority| authority.name);
        all
    }

    /// An account of its own for each story.
    pub(crate) fn account(&self, story: &str) -> String {
        format!("{}-{story}", self.code.to_lowercase())
    }
}
