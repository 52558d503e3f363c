//! The wording of Annex III of Regulation (EU) 2023/1543. The English and French texts are those of
//! the Official Journal (© European Union, <https://eur-lex.europa.eu>). The German text is a
//! translation of them, and may differ from the official one.

use bailiwick_envelope::approval::RefusalCode;

/// A text in English, French and German.
pub(super) type Text = [&'static str; 3];

pub(super) const TITLE: Text = [
    "INFORMATION ON THE IMPOSSIBILITY OF EXECUTING AN EPOC / EPOC-PR",
    "INFORMATIONS CONCERNANT L'IMPOSSIBILITÉ D'EXÉCUTER UN EPOC/EPOC-PR",
    "INFORMATIONEN ÜBER DIE UNMÖGLICHKEIT, EIN EPOC/EPOC-PR AUSZUFÜHREN",
];
pub(super) const ANNEX: Text = [
    "Annex III of Regulation (EU) 2023/1543",
    "Annexe III du règlement (UE) 2023/1543",
    "Anhang III der Verordnung (EU) 2023/1543",
];
pub(super) const NOT_APPLICABLE: Text = ["not applicable", "sans objet", "entfällt"];

/// The titles of Sections A to H.
pub(super) const SECTIONS: [Text; 8] = [
    [
        "SECTION A: Certificate concerned",
        "SECTION A : Certificat concerné",
        "ABSCHNITT A: Betroffene Bescheinigung",
    ],
    [
        "SECTION B: Relevant authority(ies)",
        "SECTION B : Autorité ou autorités concernées",
        "ABSCHNITT B: Betreffende Behörde(n)",
    ],
    [
        "SECTION C: Addressee of the EPOC/EPOC-PR",
        "SECTION C : Destinataire de l'EPOC/EPOC-PR",
        "ABSCHNITT C: Adressat des EPOC/EPOC-PR",
    ],
    [
        "SECTION D: Reasons for non-execution",
        "SECTION D : Raisons de la non-exécution",
        "ABSCHNITT D: Gründe für die Nichtausführung",
    ],
    [
        "SECTION E: Conflicting obligations arising from the law of a third country",
        "SECTION E : Obligations en conflit découlant du droit d'un pays tiers",
        "ABSCHNITT E: Widersprechende Verpflichtungen aus dem Recht eines Drittlands",
    ],
    [
        "SECTION F: Request for additional information/clarification",
        "SECTION F : Demande d'informations supplémentaires/d'éclaircissements",
        "ABSCHNITT F: Ersuchen um zusätzliche Informationen/Klarstellung",
    ],
    [
        "SECTION G: Preservation of data",
        "SECTION G : Conservation des données",
        "ABSCHNITT G: Sicherung der Daten",
    ],
    [
        "SECTION H: Contact details of the designated establishment / legal representative of the service provider",
        "SECTION H : Coordonnées de l'établissement désigné/du représentant légal du fournisseur de services",
        "ABSCHNITT H: Kontaktdaten der benannten Niederlassung/des Vertreters des Diensteanbieters",
    ],
];

/// Section A: its introduction, and the boxes for a production and a preservation order.
pub(super) const CERTIFICATES: [Text; 3] = [
    [
        "The following information concerns:",
        "Les informations suivantes concernent :",
        "Die folgenden Informationen betreffen:",
    ],
    [
        "a European Production Order Certificate (EPOC)",
        "un certificat d'injonction européenne de production (EPOC)",
        "eine Bescheinigung über eine Europäische Herausgabeanordnung (EPOC)",
    ],
    [
        "a European Preservation Order Certificate (EPOC-PR)",
        "un certificat d'injonction européenne de conservation (EPOC-PR)",
        "eine Bescheinigung über eine Europäische Sicherungsanordnung (EPOC-PR)",
    ],
];

/// The fields of Section B.
pub(super) const AUTHORITIES: [Text; 8] = [
    [
        "Issuing authority",
        "Autorité d'émission",
        "Anordnungsbehörde",
    ],
    [
        "File number of the issuing authority",
        "Numéro du dossier de l'autorité d'émission",
        "Aktenzeichen der Anordnungsbehörde",
    ],
    [
        "If applicable, validating authority",
        "Le cas échéant, autorité de validation",
        "Gegebenenfalls validierende Behörde",
    ],
    [
        "If applicable, file number of the validating authority",
        "Le cas échéant, numéro du dossier de l'autorité de validation",
        "Gegebenenfalls Aktenzeichen der validierenden Behörde",
    ],
    [
        "Date of issue of the EPOC/EPOC-PR",
        "Date d'émission de l'EPOC/EPOC-PR",
        "Datum der Ausstellung des EPOC/EPOC-PR",
    ],
    [
        "Date of receipt of the EPOC/EPOC-PR",
        "Date de réception de l'EPOC/EPOC-PR",
        "Datum des Eingangs des EPOC/EPOC-PR",
    ],
    [
        "If applicable, enforcing authority",
        "Le cas échéant, autorité chargée de la mise en œuvre",
        "Gegebenenfalls Vollstreckungsbehörde",
    ],
    [
        "If available, file number of the enforcing authority",
        "Numéro du dossier de l'autorité chargée de la mise en œuvre, s'il est disponible",
        "Falls bekannt, Aktenzeichen der Vollstreckungsbehörde",
    ],
];

/// The fields of Section C.
pub(super) const ADDRESSEE: [Text; 2] = [
    [
        "Addressee of the EPOC/EPOC-PR",
        "Destinataire de l'EPOC/EPOC-PR",
        "Adressat des EPOC/EPOC-PR",
    ],
    [
        "File number of the addressee",
        "Numéro du dossier du destinataire",
        "Aktenzeichen des Adressaten",
    ],
];

/// The two points of Section D.
pub(super) const POINTS: [Text; 2] = [
    [
        "(a) The EPOC/EPOC-PR cannot be executed or cannot be executed within the specified deadline for the following reason(s):",
        "a) L'EPOC/EPOC-PR ne peut pas être exécuté ou ne peut pas être exécuté dans le délai spécifié pour la ou les raisons suivantes :",
        "a) Das EPOC/EPOC-PR kann aus folgenden Gründen nicht oder nicht fristgerecht ausgeführt werden:",
    ],
    [
        "(b) Please explain further the reasons for non-execution referred to in point (a), and, where necessary, indicate and explain any other reasons not listed under point (a):",
        "b) Veuillez préciser les raisons de la non-exécution visée au point a) et, si nécessaire, indiquez et expliquez toute raison autre que celles énumérées au point a) :",
        "b) Bitte erläutern Sie die unter Buchstabe a genannten Gründe näher, und nennen und erläutern Sie erforderlichenfalls sonstige, dort nicht aufgeführte Gründe:",
    ],
];

/// The answer to point (b) that introduces a reason for which point (a) has no box.
pub(super) const OTHER_REASON: Text = [
    "Other reason, not listed under point (a):",
    "Autre raison, non énumérée au point a) :",
    "Sonstiger, unter Buchstabe a nicht aufgeführter Grund:",
];

/// The reasons of Section D (a), in the form's order, each with the refusal codes that map to it.
pub(super) const REASONS: [(&[RefusalCode], Text); 10] = [
    (
        &[RefusalCode::Incomplete],
        [
            "it is incomplete",
            "il est incomplet",
            "es ist unvollständig",
        ],
    ),
    (
        &[RefusalCode::ManifestErrors],
        [
            "it contains manifest errors",
            "il contient des erreurs manifestes",
            "es enthält offensichtliche Fehler",
        ],
    ),
    (
        &[RefusalCode::InsufficientInformation],
        [
            "it does not contain sufficient information",
            "il ne contient pas suffisamment d'informations",
            "es enthält keine ausreichenden Angaben",
        ],
    ),
    (
        &[RefusalCode::DataNotHeld],
        [
            "it does not concern data stored by or on behalf of the service provider at the time of receipt of the EPOC/EPOC-PR",
            "il ne concerne pas des données stockées par le fournisseur de services ou pour le compte de celui-ci au moment de la réception de l'EPOC/EPOC-PR",
            "die Daten waren bei Eingang weder vom Anbieter noch in dessen Auftrag gespeichert",
        ],
    ),
    (
        &[RefusalCode::DeFactoImpossibility],
        [
            "other reasons of de facto impossibility due to circumstances not attributable to the addressee or the service provider at the time the EPOC/EPOC-PR was received",
            "autres motifs d'impossibilité de fait due à des circonstances qui ne sont pas imputables au destinataire ou au fournisseur de services au moment de la réception de l'EPOC/EPOC-PR",
            "andere Gründe einer faktischen Unmöglichkeit aufgrund von Umständen, die bei Eingang des EPOC/EPOC-PR weder dem Adressaten noch dem Diensteanbieter anzulasten waren",
        ],
    ),
    (
        &[RefusalCode::InvalidIssuingAuthority],
        [
            "the European Production Order/European Preservation Order has not been issued or validated by an issuing authority as specified in Article 4 of Regulation (EU) 2023/1543",
            "l'injonction européenne de production/l'injonction européenne de conservation n'a pas été émise ou validée par une autorité d'émission mentionnée à l'article 4 du règlement (UE) 2023/1543",
            "die Europäische Herausgabeanordnung/Sicherungsanordnung wurde nicht von einer Anordnungsbehörde nach Artikel 4 der Verordnung (EU) 2023/1543 erlassen oder validiert",
        ],
    ),
    (
        &[RefusalCode::OffenceNotCovered],
        [
            "the European Production Order to obtain traffic data which are not requested for the sole purpose of identifying the user as defined in Article 3, point (10), of Regulation (EU) 2023/1543, or to obtain content data, has been issued for an offence not covered by Article 5(4) of Regulation (EU) 2023/1543",
            "l'injonction européenne de production visant à obtenir des données relatives au trafic qui ne sont pas demandées à la seule fin d'identifier l'utilisateur telles qu'elles sont définies à l'article 3, point 10), du règlement (UE) 2023/1543, ou visant à obtenir des données relatives au contenu, a été émise pour une infraction qui n'est pas visée à l'article 5, paragraphe 4, du règlement (UE) 2023/1543",
            "die Europäische Herausgabeanordnung zur Erlangung von Verkehrsdaten, die nicht ausschließlich zur Identifizierung des Nutzers im Sinne des Artikels 3 Nummer 10 der Verordnung (EU) 2023/1543 angefordert werden, oder von Inhaltsdaten wurde wegen einer Straftat erlassen, die nicht unter Artikel 5 Absatz 4 der Verordnung (EU) 2023/1543 fällt",
        ],
    ),
    (
        &[RefusalCode::ServiceNotCovered],
        [
            "the service is not covered by Regulation (EU) 2023/1543",
            "le service n'est pas couvert par le règlement (UE) 2023/1543",
            "der Dienst fällt nicht unter die Verordnung (EU) 2023/1543",
        ],
    ),
    (
        &[
            RefusalCode::ImmunityOrPrivilege,
            RefusalCode::PressOrExpression,
        ],
        [
            "the data requested are protected by immunities or privileges granted under the law of the enforcing State, or the data requested are covered by rules on the determination or limitation of criminal liability that relate to freedom of the press or freedom of expression in other media, which prevent execution of the European Production Order / European Preservation Order",
            "les données demandées sont protégées par des immunités ou des privilèges accordés en vertu du droit de l'État chargé de la mise en œuvre, ou les données demandées sont couvertes par des règles relatives à la détermination ou à la limitation de la responsabilité pénale liées à la liberté de la presse ou à la liberté d'expression dans d'autres médias qui empêchent l'exécution de l'injonction européenne de production ou de l'injonction européenne de conservation",
            "die angeforderten Daten sind durch Immunitäten oder Vorrechte nach dem Recht des Vollstreckungsstaats geschützt oder fallen unter Vorschriften zur Bestimmung oder Beschränkung der strafrechtlichen Verantwortlichkeit in Bezug auf die Pressefreiheit oder die Freiheit der Meinungsäußerung in anderen Medien, die der Ausführung der Anordnung entgegenstehen",
        ],
    ),
    (
        &[RefusalCode::ConflictOfLaw],
        [
            "compliance with the European Production Order would conflict with the applicable law of a third country. Please complete also Section E.",
            "le respect de l'injonction européenne de production entrerait en conflit avec le droit applicable d'un pays tiers. Veuillez également compléter la section E.",
            "die Befolgung der Europäischen Herausgabeanordnung stünde im Widerspruch zum geltenden Recht eines Drittlands. Bitte auch Abschnitt E ausfüllen.",
        ],
    ),
];

/// The fields of Section E, in order: two before the interests, and five after them.
pub(super) const CONFLICT: [Text; 7] = [
    [
        "title of the law(s) of the third country",
        "intitulé du ou des actes juridiques du pays tiers",
        "Bezeichnung der Rechtsvorschrift(en) des Drittlands",
    ],
    [
        "applicable statutory provision(s) and text of the relevant provision(s)",
        "disposition(s) légale(s) applicable(s) et texte de la ou des dispositions pertinentes",
        "anwendbare gesetzliche Bestimmung(en) und ihr Wortlaut",
    ],
    [
        "explain why the law is applicable in this case",
        "veuillez expliquer pourquoi le droit est applicable en l'espèce",
        "warum die Rechtsvorschrift in diesem Fall anwendbar ist",
    ],
    [
        "explain why you consider there is a conflict in this case",
        "veuillez expliquer pourquoi vous estimez qu'il y a conflit en l'espèce",
        "warum in diesem Fall ein Widerspruch besteht",
    ],
    [
        "explain the link between the service provider and the third country in question",
        "veuillez expliquer le lien entre le fournisseur de services et le pays tiers en question",
        "Verbindung zwischen dem Diensteanbieter und dem betreffenden Drittland",
    ],
    [
        "possible consequences for the addressee of complying with the European Production Order, including the penalties that may be incurred",
        "conséquences possibles du respect de l'injonction européenne de production pour le destinataire, y compris les sanctions auxquelles il s'expose",
        "mögliche Folgen der Befolgung der Europäischen Herausgabeanordnung für den Adressaten, einschließlich drohender Sanktionen",
    ],
    [
        "any relevant additional information",
        "toute information supplémentaire pertinente",
        "weitere sachdienliche Angaben",
    ],
];

/// Section E's question about the protected interest, and its three boxes.
pub(super) const INTERESTS: [Text; 4] = [
    [
        "nature of the conflicting obligation, including the interest protected by the law of the third country:",
        "nature de l'obligation en conflit, y compris l'intérêt protégé par le droit du pays tiers :",
        "Art der widersprechenden Verpflichtung, einschließlich des nach dem Recht des Drittlands geschützten Interesses:",
    ],
    [
        "fundamental rights of individuals",
        "droits fondamentaux des particuliers",
        "Grundrechte natürlicher Personen",
    ],
    [
        "fundamental interests of the third country related to national security and defence",
        "intérêts fondamentaux du pays tiers liés à la sécurité et à la défense nationales",
        "grundlegende Interessen des Drittlands im Bereich der nationalen Sicherheit und Verteidigung",
    ],
    ["other interests", "autres intérêts", "sonstige Interessen"],
];

/// The field of Section F.
pub(super) const FURTHER: Text = [
    "Further information is required from the issuing authority for the EPOC/EPOC-PR to be executed:",
    "Des informations supplémentaires sont requises de la part de l'autorité d'émission afin que l'EPOC/EPOC-PR soit exécuté :",
    "Für die Ausführung des EPOC/EPOC-PR werden weitere Informationen der Anordnungsbehörde benötigt:",
];

/// Section G: its introduction, and its two boxes.
pub(super) const PRESERVATION: [Text; 3] = [
    [
        "The requested data:",
        "Les données demandées :",
        "Die angeforderten Daten:",
    ],
    [
        "are being preserved until the data are produced or until the issuing authority, or where applicable, the enforcing authority, informs that it is no longer necessary to preserve and produce data or until the necessary information is provided by the issuing authority that makes it possible to narrow down the data to be preserved/produced",
        "ont été conservées jusqu'à ce que les données soient produites, ou jusqu'à ce que l'autorité d'émission ou, le cas échéant, l'autorité chargée de la mise en œuvre, indique qu'il n'est plus nécessaire de conserver ni de produire les données, ou jusqu'à ce que l'autorité d'émission fournisse les informations nécessaires pour permettre de circonscrire les données à conserver/produire",
        "werden gesichert, bis sie herausgegeben werden, bis die Anordnungsbehörde oder gegebenenfalls die Vollstreckungsbehörde mitteilt, dass Sicherung und Herausgabe nicht mehr erforderlich sind, oder bis die Anordnungsbehörde die Informationen übermittelt, mit denen sich die Daten eingrenzen lassen",
    ],
    [
        "are not being preserved (this should only be the case exceptionally, e.g. if the service provider does not have the data upon receipt of the request or cannot identify the requested data sufficiently)",
        "n'ont pas été conservées (cela ne devrait s'appliquer qu'à titre exceptionnel, par exemple si le fournisseur de services ne détient pas les données à la réception de la demande ou ne peut pas suffisamment identifier les données demandées)",
        "werden nicht gesichert (dies sollte nur ausnahmsweise der Fall sein, etwa wenn der Diensteanbieter bei Eingang des Ersuchens nicht über die Daten verfügt oder sie nicht hinreichend bestimmen kann)",
    ],
];

/// The prompt above boxes that the signatory must choose between.
pub(super) const TICK_ONE: Text = [
    "(tick one box)",
    "(cocher une case)",
    "(bitte ein Kästchen ankreuzen)",
];

/// The fields of Section H, except the signature.
pub(super) const CONTACT: [Text; 9] = [
    [
        "Name of the designated establishment / legal representative of the service provider",
        "Nom de l'établissement désigné/du représentant légal du fournisseur de services",
        "Name der benannten Niederlassung/des Vertreters des Diensteanbieters",
    ],
    [
        "Name of the contact person",
        "Nom du point de contact",
        "Name der Kontaktperson",
    ],
    ["Post held", "Poste occupé", "Funktion"],
    ["Address", "Adresse", "Anschrift"],
    ["Tel. No", "Numéro de téléphone", "Telefon"],
    ["Fax No", "Numéro de télécopieur", "Fax"],
    ["Email", "Adresse électronique", "E-Mail"],
    [
        "Name of the authorised person",
        "Nom de la personne autorisée",
        "Name der bevollmächtigten Person",
    ],
    ["Date", "Date", "Datum"],
];
pub(super) const SIGNATURE: Text = [
    "Signature or seal",
    "Signature ou cachet",
    "Unterschrift oder Siegel",
];
