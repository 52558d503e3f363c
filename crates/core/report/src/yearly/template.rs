//! The rows and columns of the sheet `member_states_orders`, and the row of each type of case.
//!
//! The headings and codes are those of the European Commission's template: Implementing Regulation
//! (EU) 2024/2835, Annex I, sheet 3.

use bailiwick_types::Jurisdiction;

/// The headings of the columns A to T.
pub(super) const COLUMNS: [&str; 20] = [
    "Applicability",
    "Service",
    "Reporting period",
    "Category of illegal content",
    "Description of the sub-category \"Other\"",
    "Scope",
    "Number of orders to act against illegal content received",
    "Number of specific items of information included in the total number of orders to act against illegal content",
    "Median time to inform the authority of the receipt of the order to act against illegal content",
    "Median time to give effect to the order to act against illegal content",
    "Number of orders to provide information",
    "Median time to inform the authority of the receipt of the order to provide information",
    "Median time to give effect to the order to provide information",
    "Contextual information on number of orders to act against illegal content received",
    "Contextual information on number of specific items of information included in the total number of orders to act against illegal content",
    "Contextual information on Median time to inform the authority of the receipt of the order to act against illegal content",
    "Contextual information on Median time to give effect to the order to act against illegal content",
    "Contextual information on Number of orders to provide information",
    "Contextual information on Median time to inform the authority of the receipt of the order to provide information",
    "Contextual information on Median time to give effect to the order to provide information",
];

/// The start of every category's code.
pub(super) const CATEGORY_PREFIX: &str = "STATEMENT_CATEGORY_";
/// The start of every keyword's code.
pub(super) const KEYWORD_PREFIX: &str = "KEYWORD_";
/// The keyword that ends each category, and needs a description.
pub(super) const OTHER: &str = "OTHER";
/// The last category, which has no keywords.
const NOT_SPECIFIED: &str = "NOT_SPECIFIED_ORDER";

/// The categories in the template's order, each with its keywords. The codes lack their prefixes.
pub(super) const CATEGORIES: [(&str, &[&str]); 15] = [
    (
        "ANIMAL_WELFARE",
        &["ANIMAL_HARM", "UNLAWFUL_SALE_ANIMALS", OTHER],
    ),
    (
        "CONSUMER_INFORMATION",
        &[
            "HIDDEN_ADVERTISEMENT",
            "INSUFFICIENT_INFORMATION_ON_TRADERS",
            "MISLEADING_INFO_GOODS_SERVICES",
            "MISLEADING_INFO_CONSUMER_RIGHTS",
            "NONCOMPLIANCE_PRICING",
            OTHER,
        ],
    ),
    (
        "CYBER_VIOLENCE",
        &[
            "CYBER_BULLYING_INTIMIDATION",
            "CYBER_HARASSMENT",
            "CYBER_INCITEMENT",
            "CYBER_STALKING",
            "NON_CONSENSUAL_IMAGE_SHARING",
            "NON_CONSENSUAL_MATERIAL_DEEPFAKE",
            OTHER,
        ],
    ),
    (
        "CYBER_VIOLENCE_AGAINST_WOMEN",
        &[
            "BULLYING_AGAINST_GIRLS",
            "CYBER_HARASSMENT_AGAINST_WOMEN",
            "CYBER_STALKING_AGAINST_WOMEN",
            "FEMALE_GENDERED_DISINFORMATION",
            "INCITEMENT_AGAINST_WOMEN",
            "NON_CONSENSUAL_IMAGE_SHARING_AGAINST_WOMEN",
            "NON_CONSENSUAL_MATERIAL_DEEPFAKE_AGAINST_WOMEN",
            OTHER,
        ],
    ),
    (
        "DATA_PROTECTION_AND_PRIVACY_VIOLATIONS",
        &[
            "BIOMETRIC_DATA_BREACH",
            "DATA_FALSIFICATION",
            "MISSING_PROCESSING_GROUND",
            "RIGHT_TO_BE_FORGOTTEN",
            OTHER,
        ],
    ),
    (
        "ILLEGAL_OR_HARMFUL_SPEECH",
        &["DEFAMATION", "DISCRIMINATION", "HATE_SPEECH", OTHER],
    ),
    (
        "INTELLECTUAL_PROPERTY_INFRINGEMENTS",
        &[
            "COPYRIGHT_INFRINGEMENT",
            "DESIGN_INFRINGEMENT",
            "GEOGRAPHIC_INDICATIONS_INFRINGEMENT",
            "PATENT_INFRINGEMENT",
            "TRADE_SECRET_INFRINGEMENT",
            "TRADEMARK_INFRINGEMENT",
            OTHER,
        ],
    ),
    (
        "NEGATIVE_EFFECTS_ON_CIVIC_DISCOURSE_OR_ELECTIONS",
        &[
            "MISINFORMATION_DISINFORMATION",
            "VIOLATION_EU_LAW",
            "VIOLATION_NATIONAL_LAW",
            OTHER,
        ],
    ),
    (
        "PROTECTION_OF_MINORS",
        &[
            "AGE_SPECIFIC_RESTRICTIONS_MINORS",
            "CHILD_SEXUAL_ABUSE_MATERIAL",
            "CHILD_SEXUAL_ABUSE_MATERIAL_DEEPFAKE",
            "GROOMING_SEXUAL_ENTICEMENT_MINORS",
            "UNSAFE_CHALLENGES",
            OTHER,
        ],
    ),
    (
        "RISK_FOR_PUBLIC_SECURITY",
        &[
            "ILLEGAL_ORGANIZATIONS",
            "RISK_ENVIRONMENTAL_DAMAGE",
            "RISK_PUBLIC_HEALTH",
            "TERRORIST_CONTENT",
            OTHER,
        ],
    ),
    (
        "SCAMS_AND_FRAUD",
        &[
            "IMPERSONATION_ACCOUNT_HIJACKING",
            "INAUTHENTIC_ACCOUNTS",
            "INAUTHENTIC_LISTINGS",
            "INAUTHENTIC_USER_REVIEWS",
            "PHISHING",
            "PYRAMID_SCHEMES",
            OTHER,
        ],
    ),
    (
        "SELF_HARM",
        &[
            "CONTENT_PROMOTING_EATING_DISORDERS",
            "SELF_MUTILATION",
            "SUICIDE",
            OTHER,
        ],
    ),
    (
        "UNSAFE_AND_PROHIBITED_PRODUCTS",
        &["PROHIBITED_PRODUCTS", "UNSAFE_PRODUCTS", OTHER],
    ),
    (
        "VIOLENCE",
        &[
            "COORDINATED_HARM",
            "INCITEMENT_VIOLENCE_HATRED",
            "HUMAN_EXPLOITATION",
            "HUMAN_TRAFFICKING",
            "TRAFFICKING_WOMEN_GIRLS",
            OTHER,
        ],
    ),
    (NOT_SPECIFIED, &[]),
];

/// The member states of the European Union, by their codes in ISO 3166.
const MEMBER_STATES: [&str; 27] = [
    "AT", "BE", "BG", "CY", "CZ", "DE", "DK", "EE", "ES", "FI", "FR", "GR", "HR", "HU", "IE", "IT",
    "LT", "LU", "LV", "MT", "NL", "PL", "PT", "RO", "SE", "SI", "SK",
];

/// The row in which an order is counted.
#[derive(Clone, Copy, Debug)]
pub(super) struct Placement {
    pub(super) category: &'static str,
    pub(super) keyword: &'static str,
    /// The text for column E, if the keyword is [`OTHER`].
    pub(super) description: &'static str,
}

impl Placement {
    /// Returns the row of an order's `case_type`. A type that is wider than every keyword goes
    /// under [`OTHER`], because a keyword would claim more than is known.
    pub(super) fn of(case_type: Option<&str>) -> Self {
        let other = |category, description| (category, OTHER, description);
        let (category, keyword, description) = match case_type.unwrap_or_default() {
            "defamation" => ("ILLEGAL_OR_HARMFUL_SPEECH", "DEFAMATION", ""),
            "hate-speech" => ("ILLEGAL_OR_HARMFUL_SPEECH", "HATE_SPEECH", ""),
            "drugs" => ("UNSAFE_AND_PROHIBITED_PRODUCTS", "PROHIBITED_PRODUCTS", ""),
            "human-trafficking" => ("VIOLENCE", "HUMAN_TRAFFICKING", ""),
            "harassment" => other("CYBER_VIOLENCE", "Harassment or threat to personal safety"),
            "cybercrime" => other("DATA_PROTECTION_AND_PRIVACY_VIOLATIONS", "Cybercrime"),
            "child-exploitation" => {
                other("PROTECTION_OF_MINORS", "Child sexual abuse or exploitation")
            }
            "terrorism" => other(
                "RISK_FOR_PUBLIC_SECURITY",
                "Terrorism or threat to public safety",
            ),
            "missing-person" => other("RISK_FOR_PUBLIC_SECURITY", "Missing person"),
            "other" => other("RISK_FOR_PUBLIC_SECURITY", "Cases that fit no category"),
            "fraud" => other("SCAMS_AND_FRAUD", "Fraud or financial crime"),
            "money-laundering" => other("SCAMS_AND_FRAUD", "Money laundering"),
            "corruption" => other("SCAMS_AND_FRAUD", "Corruption"),
            "theft" => other("SCAMS_AND_FRAUD", "Theft"),
            "sexual-abuse" => other("VIOLENCE", "Sexual abuse or exploitation"),
            "violence" => other("VIOLENCE", "Violence or crime against a person"),
            _ => (NOT_SPECIFIED, "", ""),
        };

        Self {
            category,
            keyword,
            description,
        }
    }
}

/// Returns a member state's code for the column `Scope`, or `None` for any other state. The
/// template uses Eurostat's codes, in which Greece is `EL`.
pub(super) fn scope(state: Jurisdiction) -> Option<&'static str> {
    let code = MEMBER_STATES
        .into_iter()
        .find(|code| *code == state.as_str())?;
    Some(if code == "GR" { "EL" } else { code })
}
