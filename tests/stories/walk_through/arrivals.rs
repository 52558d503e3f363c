//! Builds incoming orders: European order certificates as ETSI TS 103 120 messages, and the forms
//! that a clerk fills in for paper orders.

use std::time::Duration;

use bailiwick_tests::window;

const DAY: Duration = Duration::from_hours(24);

/// The identifier by which an order certificate names a person.
pub(crate) enum SubjectIdentifier {
    /// An account id of the messenger.
    Account(&'static str),
    /// A phone number without its plus sign, as the standard writes it.
    Phone(&'static str),
}

/// Returns the XML for an entry of one of ETSI's dictionaries.
fn entry(name: &str, dictionary: &str, value: &str) -> String {
    format!(
        "<{name}><common:Owner>ETSI</common:Owner><common:Name>{dictionary}</common:Name>\
         <common:Value>{value}</common:Value></{name}>"
    )
}

/// Returns the XML for an action that creates an object.
fn object(kind: &str, id: usize, children: &str) -> String {
    format!(
        "<ActionRequest><ActionIdentifier>{id}</ActionIdentifier><CREATE><HI1Object xsi:type=\"{kind}\">\
         <ObjectIdentifier>0c7ac5c6-58e4-4b0b-a3b0-{id:012}</ObjectIdentifier><CountryCode>DE</CountryCode>\
         <OwnerIdentifier>amtsgericht-berlin</OwnerIdentifier>{children}</HI1Object></CREATE></ActionRequest>\n"
    )
}

/// Returns the XML for the court's authorisation. With `secret`, it delays informing the users.
fn authorisation(file_number: &str, secret: bool) -> String {
    let now = bailiwick_client::now();
    let issued = now.minus(DAY);
    let expires = now.plus(DAY * 20);
    let legal = entry("auth:AuthorisationLegalType", "EPOCLegalType", "EPOC");
    let delays = entry(
        "auth:AuthorisationFlag",
        "EPOCAuthorisationFlag",
        "DelayInformingUser",
    );

    let flags = if secret {
        format!("<auth:AuthorisationFlags>{delays}</auth:AuthorisationFlags>")
    } else {
        String::new()
    };

    let children = format!(
        "<auth:AuthorisationReference>{file_number}</auth:AuthorisationReference>\
         <auth:AuthorisationTimespan><auth:StartTime>{issued}</auth:StartTime>\
         <auth:EndTime>{expires}</auth:EndTime></auth:AuthorisationTimespan>{legal}\
         <auth:AuthorisationApprovalDetails><common:ApprovalType>IssuingAuthority</common:ApprovalType>\
         <common:ApprovalReference>{file_number}</common:ApprovalReference>\
         <common:ApproverDetails><common:ApproverName>Amtsgericht Berlin</common:ApproverName>\
         <common:ApproverRole>JudgeCourtOrInvestigatingJudge</common:ApproverRole></common:ApproverDetails>\
         <common:ApprovalTimestamp>{issued}</common:ApprovalTimestamp></auth:AuthorisationApprovalDetails>{flags}"
    );
    object("auth:AuthorisationObject", 1, &children)
}

/// Returns the XML for a task that requests one person's subscriber data.
fn task(id: usize, whom: &SubjectIdentifier) -> String {
    let window = window();
    let (format, value) = match whom {
        SubjectIdentifier::Account(account) => ("ServiceAccessIdentifier", account),
        SubjectIdentifier::Phone(number) => ("InternationalE164", number),
    };
    let data = entry("task:Type", "RequestType", "SubscriberData");
    let children = format!(
        "<task:RequestDetails>{data}<task:StartTime>{}</task:StartTime><task:EndTime>{}</task:EndTime>\
         <task:RequestValues><task:RequestValue><task:FormatType><task:FormatOwner>ETSI</task:FormatOwner>\
         <task:FormatName>{format}</task:FormatName></task:FormatType><task:Value>{value}</task:Value>\
         </task:RequestValue></task:RequestValues></task:RequestDetails>",
        window.from, window.to
    );
    object("task:LDTaskObject", id, &children)
}

/// Returns a European Production Order Certificate in which the Berlin court asks for these
/// people's subscriber data.
pub(crate) fn certificate(file_number: &str, whom: &[SubjectIdentifier], secret: bool) -> String {
    let tasks = (2..).zip(whom).map(|(id, subject)| task(id, subject));
    let actions: String = std::iter::once(authorisation(file_number, secret))
        .chain(tasks)
        .collect();
    let end = |name: &str, id: &str| {
        format!(
            "<{name}><CountryCode>DE</CountryCode><UniqueIdentifier>{id}</UniqueIdentifier></{name}>"
        )
    };
    let ends =
        end("SenderIdentifier", "amtsgericht-berlin") + &end("ReceiverIdentifier", "messenger");

    let now = bailiwick_client::now();
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<HI1Message xmlns="http://uri.etsi.org/03120/common/2019/10/Core"
 xmlns:common="http://uri.etsi.org/03120/common/2016/02/Common"
 xmlns:auth="http://uri.etsi.org/03120/common/2020/09/Authorisation"
 xmlns:task="http://uri.etsi.org/03120/common/2020/09/Task"
 xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">
<Header>{ends}<TransactionIdentifier>2a1f8ab4-62c1-4f0a-9b0c-6f1f0d6d5a11</TransactionIdentifier>
<Timestamp>{now}</Timestamp></Header>
<Payload><RequestPayload><ActionRequests>
{actions}</ActionRequests></RequestPayload></Payload>
</HI1Message>
"#
    )
}

/// Makes an order certificate ask for an answer that is encrypted to an X.509 certificate, which is
/// given in base64.
pub(crate) fn encrypted(message: &str, x509: &str) -> String {
    const ID: usize = 99;
    let delivery = format!(
        "</task:RequestDetails><task:DeliveryDetails><task:LDDeliveryDestination>\
         <task:EncryptionReference>0c7ac5c6-58e4-4b0b-a3b0-{ID:012}</task:EncryptionReference>\
         </task:LDDeliveryDestination></task:DeliveryDetails>"
    );
    let scheme = entry("e:EncryptionScheme", "EncryptionScheme", "X509");
    let details = format!(
        "{scheme}<e:X509EncryptionDetails><e:X509Certificates><e:X509CertificateDER>{x509}\
         </e:X509CertificateDER></e:X509Certificates></e:X509EncryptionDetails>"
    );
    let action = object("e:EncryptionObject", ID, &details) + "</ActionRequests>";
    let namespace = r#"xmlns:e="http://uri.etsi.org/03120/common/2026/01/Encryption" xmlns:xsi"#;

    message
        .replace("xmlns:xsi", namespace)
        .replace("</task:RequestDetails>", &delivery)
        .replace("</ActionRequests>", &action)
}

/// Returns a clerk's form for a paper order: the kind of form and the authority, the extra `lines`,
/// and the fields that Bailiwick needs in addition.
fn typed_form(
    form: &str,
    authority: &str,
    file_number: &str,
    account: &str,
    lines: &str,
) -> String {
    let window = window();
    let issued = bailiwick_client::now().minus(DAY).to_string();
    let from = window.from;
    let to = window.to;
    let day = &issued[..10];
    let officer = authority.to_lowercase().replace(' ', "-");

    let state = match authority {
        "Tribunal Paris" => "FR",
        _ => "DE",
    };

    let kind = match authority {
        "Polizei Berlin" => "police",
        _ => "court",
    };

    format!(
        r#"form = "{form}"
authority = {{ state = "{state}", issuing = "{authority}", issuing_file = "{file_number}" }}
identifiers = {{ users = ["{account}"], from = {from}, to = {to} }}
data = {{ subscriber = true }}
issuing = {{ kind = "{kind}", date = {day} }}
{lines}
[order]
officer = "officer-{officer}"
subject_role = "suspect"
terms_violation = true
"#
    )
}

/// Returns the form for an emergency order from the police, which no court has seen yet.
pub(crate) fn emergency(file_number: &str, account: &str) -> String {
    let lines = r#"deadline = { produce = "eight-hours", emergency = ["life"], information = "A child was taken." }
case = { offence = "Abduction, section 235 of the Criminal Code" }"#;
    let order = typed_form("epoc", "Polizei Berlin", file_number, account, lines);
    order
        + "case_type = \"missing-person\"\noffence = { code = \"abduction\", maximum_years = 10 }\n"
}

/// Returns the form for a European Preservation Order Certificate.
pub(crate) fn preservation(file_number: &str, account: &str) -> String {
    let lines = r#"case = { offence = "Fraud, section 263 of the Criminal Code" }"#;
    let court = "Amtsgericht Berlin";
    let order = typed_form("epoc-pr", court, file_number, account, lines);
    order + "offence = { code = \"fraud\", maximum_years = 5 }\n"
}

/// Returns the form for a French court's requisition.
pub(crate) fn requisition(file_number: &str, account: &str) -> String {
    let lines = r#"instrument = { name = "requisition", legal_basis = "CPP 60-1" }
case = { offence = "sold goods that never existed" }"#;
    let order = typed_form("national", "Tribunal Paris", file_number, account, lines);
    order + "offence = { code = \"fraud\", maximum_years = 5 }\n"
}
