//! Enums for the terms used in orders and policies, such as issuers, case types and categories of
//! data. Files write them in kebab case, and an unknown word is rejected during parsing.
//!
//! The case types are those of ETSI TS 103 120 (`AuthorisationTypeOfCase`).

use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_types::Category;

use crate::order::Order;

macro_rules! words {
    ($(#[$doc:meta])* $name:ident { $($(#[$variant_doc:meta])* $variant:ident = $word:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(serde::Serialize, serde::Deserialize)]
        pub enum $name {
            $($(#[$variant_doc])* #[serde(rename = $word)] $variant,)+
        }

        impl $name {
            /// All variants, in declaration order.
            pub const ALL: &'static [Self] = &[$(Self::$variant,)+];

            /// Returns the word used in files.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $word,)+
                }
            }

            /// Returns the variant with this word, or `None` if this release does not know the
            /// word.
            pub fn from_word(word: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|variant| variant.as_str() == word)
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                formatter.write_str(self.as_str())
            }
        }

        impl bailiwick_envelope::Field for $name {
            fn put(&self, encoder: &mut bailiwick_envelope::Encoder) {
                encoder.text(self.as_str());
            }

            fn take(
                decoder: &mut bailiwick_envelope::Decoder<'_>,
                name: &'static str,
            ) -> Result<Self, bailiwick_envelope::DecodeError> {
                let word = decoder.text(name, bailiwick_types::limits::TEXT_BYTES)?;
                let unknown = bailiwick_envelope::DecodeError::value(name, "unknown word");
                Self::from_word(&word).ok_or(unknown)
            }
        }
    };
}
pub(crate) use words;

words! {
    /// The legal category of requested data, from least to most intrusive. It is derived from a
    /// request's purpose and scope ([`DataCategory::of`]), and is never a property of a record.
    DataCategory {
        /// Subscriber data: the user's phone number.
        Subscriber = "subscriber",
        /// An IP address, port and time, requested only to identify the user.
        Identification = "identification",
        /// A history of IP addresses.
        Traffic = "traffic",
    }
}

words! {
    /// The padding with which an answer's key is encrypted to an authority's RSA certificate.
    EncryptionForm {
        /// RSAES-OAEP, which is the default.
        Oaep = "oaep",
        /// The older RSAES-PKCS1-v1_5, which GnuPG 2.2 and NSS 3.87 need.
        Pkcs1 = "pkcs1",
    }
}

words! {
    /// The language in which an authority is written to.
    #[non_exhaustive]
    LetterLanguage {
        /// English.
        English = "en",
        /// French.
        French = "fr",
        /// German.
        German = "de",
    }
}

impl DataCategory {
    /// Returns the most intrusive category in a scope. A window of IP records longer than
    /// `identify_minutes` is traffic data regardless of the stated purpose. An empty scope also
    /// counts as traffic data, to be safe.
    pub fn of(purpose: Purpose, scope: &[ScopeLine], identify_minutes: u32) -> Self {
        let category = |line: &ScopeLine| {
            let minutes = line.to.0.saturating_sub(line.from.0);
            if !line.categories.contains(&Category::Ip) {
                Self::Subscriber
            } else if purpose == Purpose::History || minutes > identify_minutes {
                Self::Traffic
            } else {
                Self::Identification
            }
        };
        scope.iter().map(category).max().unwrap_or(Self::Traffic)
    }

    /// Returns the category of a request. A search has at least the category of its order, so it is
    /// not allowed if the order's data may not be requested.
    pub fn of_request(
        request: &DisclosureRequest,
        order: Option<&Order>,
        identify_minutes: u32,
    ) -> Self {
        let own = Self::of(request.purpose, &request.scope, identify_minutes);
        match order.filter(|_| request.purpose == Purpose::Search) {
            Some(order) => own.max(order.scope.category(identify_minutes)),
            // The logins that a search matched are part of that search, which was judged above.
            None if order.is_some_and(|order| order.scope.opens_matched_logins()) => {
                Self::Subscriber
            }
            None => own,
        }
    }
}

words! {
    /// How the original describes the period of an order.
    Extent {
        /// It states the period, or needs none.
        Stated = "stated",
        /// It states a start, and asks for the time "to date".
        ToDate = "to-date",
        /// It asks for everything on record. The period is the longest that the policy allows.
        All = "all",
        /// It asks for something that no period expresses, such as "the last 30 connections". Only
        /// the last address is requested.
        Other = "other",
    }
}

words! {
    /// The role in which an authority issues or validates an order.
    IssuerKind {
        /// A judge.
        Judge = "judge",
        /// A court.
        Court = "court",
        /// An investigating judge.
        InvestigatingJudge = "investigating-judge",
        /// A public prosecutor.
        Prosecutor = "prosecutor",
        /// A police officer.
        Police = "police",
        /// Another agency of the state.
        Agency = "agency",
        /// A grand jury.
        GrandJury = "grand-jury",
        /// An independent body that authorises orders for other agencies.
        IndependentAuthoriser = "independent-authoriser",
        /// A central authority for mutual legal assistance.
        CentralAuthority = "central-authority",
    }
}

words! {
    /// The enrolment status of an authority or an officer.
    AuthorityStatus {
        /// Entered by one person, not yet confirmed by a second.
        Pending = "pending",
        /// Allowed to issue orders.
        Active = "active",
        /// Temporarily barred from issuing orders.
        Suspended = "suspended",
        /// Permanently barred from issuing orders.
        Revoked = "revoked",
    }
}

words! {
    /// How urgent an order is. An emergency shortens timers, never quorums.
    #[derive(Default)]
    Priority {
        /// The ordinary case.
        #[default]
        Routine = "routine",
        /// The authority asks for priority, but the ordinary deadlines apply.
        High = "high",
        /// A threat to life, under the policy's emergency path.
        Emergency = "emergency",
    }
}

words! {
    /// The subject's role in the case, as the order states it.
    SubjectRole {
        /// Suspected of the offence.
        Suspect = "suspect",
        /// Formally accused.
        Accused = "accused",
        /// Convicted; the order serves the execution of a sentence.
        Convicted = "convicted",
        /// Harmed by the offence, or missing.
        Victim = "victim",
        /// A possible witness of the offence.
        Witness = "witness",
        /// The order does not say.
        Unstated = "unstated",
    }
}

words! {
    /// The class of victim whose life is threatened in an emergency.
    VictimClass {
        /// A child.
        Child = "child",
        /// One or more known persons.
        KnownPerson = "known-person",
        /// The public.
        Public = "public",
        /// The subject of the order.
        Subject = "subject",
    }
}

words! {
    /// The type of case (ETSI TS 103 120).
    CaseType {
        /// Child sexual abuse or exploitation.
        ChildExploitation = "child-exploitation",
        /// Corruption.
        Corruption = "corruption",
        /// Cybercrime.
        Cybercrime = "cybercrime",
        /// Defamation.
        Defamation = "defamation",
        /// Drugs.
        Drugs = "drugs",
        /// Harassment or a threat to personal safety.
        Harassment = "harassment",
        /// Hate speech.
        HateSpeech = "hate-speech",
        /// Human trafficking.
        HumanTrafficking = "human-trafficking",
        /// A missing person.
        MissingPerson = "missing-person",
        /// Money laundering.
        MoneyLaundering = "money-laundering",
        /// Other financial crime or fraud.
        Fraud = "fraud",
        /// Sexual abuse or exploitation.
        SexualAbuse = "sexual-abuse",
        /// Theft.
        Theft = "theft",
        /// Terrorism or a threat to public safety.
        Terrorism = "terrorism",
        /// Violence or a crime against a person.
        Violence = "violence",
        /// Another kind.
        Other = "other",
        /// The order does not say.
        NotSpecified = "not-specified",
    }
}

impl CaseType {
    /// Returns the kind of case that follows from the code of an offence, if one does.
    pub fn of_offence(code: &str) -> Option<Self> {
        match code {
            "attack-on-information-systems" => Some(Self::Cybercrime),
            "child-sexual-abuse" => Some(Self::ChildExploitation),
            "fraud-of-non-cash-payment" => Some(Self::Fraud),
            "terrorist-offence" => Some(Self::Terrorism),
            _ => Self::from_word(code),
        }
    }
}

words! {
    /// A group of people with special legal protection.
    ProtectedSubject {
        /// A journalist or a journalist's source.
        Journalist = "journalist",
        /// A lawyer.
        Lawyer = "lawyer",
        /// A member of a parliament.
        MemberOfParliament = "member-of-parliament",
        /// A refugee or asylum seeker.
        Refugee = "refugee",
        /// A non-governmental organisation or its staff.
        NonGovernmental = "non-governmental",
    }
}

words! {
    /// The route by which orders under an instrument reach the provider.
    Route {
        /// From the issuing authority to the provider.
        Direct = "direct",
        /// Only through mutual legal assistance.
        MutualLegalAssistance = "mutual-legal-assistance",
    }
}

words! {
    /// The party that is responsible for a notification about an order.
    #[derive(Default)]
    Party {
        /// The provider, which has the data.
        #[default]
        Provider = "provider",
        /// The authority that issued the order.
        IssuingAuthority = "issuing-authority",
    }
}

words! {
    /// Whether the law of a third country forbids a disclosure.
    Conflict {
        /// The clerk checked, and found no conflict.
        None = "none",
        /// There may be a conflict, which the rights panel must assess.
        Possible = "possible",
        /// A third country's law forbids it.
        Confirmed = "confirmed",
    }
}
