//! The French texts of the console's pages, which address the user formally (*vous*).

use super::{
    CaseWords, DecideWords, EnrolWords, PasskeyWords, QueueWords, SecondLookWords, ShellWords,
    SignInWords, Words,
};

/// Formats a count with its noun. French uses the singular for zero: `0 dossier`, `1 dossier`,
/// `2 dossiers`.
pub(super) fn counted(count: u32, one: &str, many: &str) -> String {
    format!("{count} {}", if count < 2 { one } else { many })
}

fn records_of(addresses: u32, phones: u32) -> String {
    let addresses = (addresses > 0).then(|| counted(addresses, "adresse IP", "adresses IP"));
    let phones =
        (phones > 0).then(|| counted(phones, "numéro de téléphone", "numéros de téléphone"));
    match (addresses, phones) {
        (Some(addresses), Some(phones)) => format!("{addresses} et {phones}"),
        (Some(one), None) | (None, Some(one)) => one,
        (None, None) => "aucun".to_owned(),
    }
}

pub(super) static FRENCH: Words = Words {
    shell: ShellWords {
        skip: "Aller au contenu",
        signed_in: "Session ouverte :",
        sign_out: "Se déconnecter",
        languages: "Langue",
        printed: |person, at| format!("Imprimé pour {person}. État au {at}."),
        send_again: "Envoyer à nouveau",
        home: "Retour à la page principale",
    },
    queue: QueueWords {
        title: "Dossiers qui attendent votre décision",
        title_all: "Tous les dossiers ouverts",
        next: "Prochain dossier",
        open: "Ouvrir le dossier",
        emergency: "Urgence vitale",
        mine: "À décider",
        all: "Dossiers ouverts",
        due: "Échéance",
        case: "Autorité et référence",
        wanted: "Données demandées",
        found: "Trouvées",
        more: "Dossiers suivants",
        none: "Aucun dossier n'est ouvert.",
        none_own: "Aucun dossier n'attend votre décision.",
        missing: |codes| {
            format!(
                "Pas de réponse de {codes} pour le moment : les dossiers correspondants manquent dans cette liste."
            )
        },
        counts: |open, overdue| {
            let open = counted(open, "dossier ouvert", "dossiers ouverts");
            match overdue {
                0 => format!("{open}."),
                _ => format!("{open}, dont {overdue} en retard."),
            }
        },
        records: |count| counted(count, "donnée", "données"),
    },
    case: CaseWords {
        title: "Dossier",
        back: "Retour à la liste",
        due: "À décider au plus tard le",
        logged: "Votre décision est inscrite au journal",
        logged_hint: "Ce dossier n'attend pas d'autre décision de votre part.",
        taken_back: "Votre décision est retirée",
        taken_back_hint: "Elle ne compte plus.",
        other_order: "L'injonction ne correspond pas à cette demande",
        order_fault: "L'injonction ne peut pas être affichée pour le moment",

        who: "Qui demande, et en vertu de quelle loi",
        authority: "Autorité",
        reference: "Référence du dossier",
        legal_basis: "Base légale",
        instrument: "Type d'injonction",
        officer: "Signataire",
        signature: "Signature",
        unsigned: "Aucune : l'injonction est arrivée sans signature",
        issued_by: "Émise par",
        validated_by: "Validée par",
        issued_at: "Émise le",
        valid_until: "Valable jusqu'au",

        whom: "Qui est concerné",
        accounts: "Comptes",
        numbers: "Numéros de téléphone et adresses IP",
        not_shown: "Non affichés",
        part: "Rôle dans l'affaire",

        what_for: "Dans quel but",
        purpose: "Finalité",
        offence: "Infraction",
        offence_of: |conduct, code, years| {
            let years = counted(years, "an", "ans");
            format!("{conduct} ({code}, jusqu'à {years} d'emprisonnement)")
        },
        case_type: "Type d'affaire",
        urgency: "Priorité",
        threat: "Menace pour la vie",
        secret: "Secret jusqu'au",
        secret_hint: "Avant cette date, il est interdit d'informer la personne concernée.",

        which: "Données concernées",
        found: "Nombre",
        records_of,
        recipient: "Destinataire",
        from: "Début de la période",
        to: "Fin de la période",
        days: "Données par jour (UTC)",
        day: "Jour",
        records: "Données",

        rules: "Résultat du contrôle des règles",
        unchecked: "Aucune règle n'a été contrôlée : il n'y a pas d'injonction lisible.",
        policy_of: |code| format!("Règles applicables : {code}"),
        met: |count| match count {
            0 | 1 => format!("{count} règle ne soulève aucune objection"),
            _ => format!("{count} règles ne soulèvent aucune objection"),
        },

        needed: |committee, more| {
            let more = counted(
                more.into(),
                "approbation encore requise",
                "approbations encore requises",
            );
            format!("{committee} : {more}.")
        },
        approved: "approuvé",
        refused: |reason| format!("refusé : {reason}"),
        panel_seat: |seat| format!("Collège des droits fondamentaux, siège {seat}"),

        earlier: "Demandes antérieures",
        first: "Aucune demande n'a encore porté sur ces comptes.",
        order: "L'injonction telle que l'autorité l'a rédigée",
        files: "Fichiers joints (SHA-256) :",

        checklist: "Liste de contrôle",
        checklist_hint: "Une approbation exige un oui à chaque question. Répondez oui si une question est sans objet. Vos réponses sont enregistrées au fur et à mesure.",
        skip_answers: "Vous pouvez refuser sans répondre : passez à votre décision.",
        questions: [
            "L'injonction est-elle authentique ?",
            "L'autorité est-elle compétente en la matière ?",
            "La base légale couvre-t-elle réellement la demande ?",
            "L'injonction est-elle nécessaire et proportionnée en l'état ?",
            "Des faits sont-ils décrits, et non une simple qualification ?",
            "L'infraction est-elle autre chose que des propos protégés par la liberté d'expression ?",
            "L'affaire est-elle exempte de persécution liée à la politique, à la religion, à l'origine ethnique, à l'orientation sexuelle ou à l'asile ?",
            "L'injonction respecte-t-elle le secret professionnel, comme celui d'un avocat ou d'un journaliste ?",
            "La personne est-elle à l'abri de la torture, de la peine de mort et d'un procès inéquitable ?",
            "La communication est-elle compatible avec le droit des États tiers ?",
            "L'éventuel secret envers la personne est-il licite et limité dans le temps ?",
            "S'agit-il de la catégorie de données la moins intrusive qui suffise ?",
            "L'atteinte à d'autres personnes est-elle aussi faible que possible ?",
            "Les demandes antérieures de cette autorité sont-elles exemptes d'abus répétés ?",
        ],
        kept: "Vos réponses sont enregistrées.",
        lost: "Vos réponses ne sont pas enregistrées pour le moment. Ne fermez pas cette page.",
        keep: "Enregistrer mes réponses",
        problem: "Il y a un problème",
        unanswered: "Répondez à cette question.",
        open_questions: |missing| {
            format!("Une approbation exige une réponse à chaque question. Il en manque {missing}.")
        },

        decision: "Votre décision",
        approve: "Approuver",
        refuse: "Refuser",
        reason: "Motif du refus",
        choose: "Choisissez un motif",
        choose_error: "Un refus doit être motivé.",
        refusal_final: "Un refus qui clôt le dossier ne peut pas être retiré.",
        refusal_to_panel: "Un refus est d'abord soumis au collège des droits fondamentaux. S'il clôt le dossier, il ne peut plus être retiré.",
        correction: "Si l'injonction doit être corrigée ou demande trop, choisissez l'un des deux premiers motifs. La personne qui a saisi la demande peut alors en saisir une autre, corrigée ou plus restreinte, et tout le monde décide à nouveau.",
        counts_from: "Votre approbation comptera à partir du",
        counts_sooner: "En cas d'urgence, confirmez-la avec votre fichier de clé (« bailiwick review confirm ») : elle compte alors aussitôt.",
        look_again: "Vérifiez sur un autre appareil qui contient votre fichier de clé : son icône Bailiwick, ou « bailiwick review look », ouvre une page avec ce qui a été signé en votre nom. Retirez-y ce que vous n'avez pas décidé. Sans un tel appareil, demandez à la personne qui gère le serveur de votre organisation de vérifier pour vous.",
        take_back: "Retirer ma décision",
        answers: "Vos réponses",
        keep_answers: "Le journal n'en contient qu'une empreinte salée. Si vous avez rédigé une remarque ou une motivation, téléchargez-les maintenant : la console n'en garde alors aucune copie pour un audit.",
        yes: "Oui",
        no: "Non",
        add_note: "Ajouter une remarque",
        contradicts: "Vous ne pouvez pas approuver tant que cette réponse est non.",
        contradicted: "Vous avez répondu non à une question. Refusez la demande ou corrigez la réponse.",
        objection: "Pourquoi vous y opposez-vous ?",
        objection_hint: "Nécessaire uniquement en cas de refus. Votre motivation et vos réponses sont chiffrées pour le collège des droits fondamentaux. Ni les gestionnaires ni l'autorité ne peuvent les lire.",
        objection_error: "Rédigez votre motivation pour le collège, en 4 000 caractères au plus.",
        reason_unsent: "Votre opposition est consignée, mais sa motivation n'a pas été transmise",
        reason_unsent_hint: "Téléchargez vos réponses et remettez-les vous-même au collège. Prévenez la personne qui gère cette console.",
        download_answers: "Télécharger vos réponses",
        objections: "Oppositions",
        no_written_reason: "La motivation écrite n'est pas arrivée, ou ne peut pas être ouverte ici. Demandez-la à son auteur.",
    },
    decide: DecideWords {
        title: "Signer votre décision",
        approve: |asked| {
            let accounts = counted(asked.accounts as u32, "compte", "comptes");
            format!(
                "Vous approuvez la communication de {} concernant {accounts}. Destinataire : {}. Autorité requérante : {} ({}).",
                asked.records, asked.recipient, asked.authority, asked.reference
            )
        },
        approve_search: |asked| {
            format!(
                "Vous approuvez que {} recherche à qui appartiennent les numéros de téléphone et les adresses IP visés par la demande {} ({}). Aucune donnée n'est communiquée.",
                asked.recipient, asked.reference, asked.authority
            )
        },
        refuse: |asked, reason| {
            let authority = asked.authority;
            let reference = asked.reference;
            format!("Vous refusez la demande {reference} ({authority}). Votre motif : {reason}.")
        },
        is_final: "Vous pouvez retirer une décision jusqu'à la remise des données ou au refus du dossier. Ensuite, elle est définitive.",
        to_panel: "Le collège des droits fondamentaux décide d'abord si le dossier suit son cours.",
        others: |needed, left| {
            if left < needed {
                "Votre comité ne pourra plus approuver le dossier : il sera refusé aussitôt."
                    .to_owned()
            } else {
                let more = counted(needed.into(), "approbation", "approbations");
                let members = counted(left.into(), "membre peut", "membres peuvent");
                format!("Il faudra encore {more} de votre comité, où {members} en donner une.")
            }
        },
        take_back_title: "Retirer votre décision",
        take_back: |authority, reference| {
            format!("Vous retirez votre décision sur la demande {reference} ({authority}).")
        },
        taken_back: "Elle ne comptera plus. Pour prendre à nouveau la même décision, il vous faudra votre fichier de clé (« bailiwick review »).",
        answers: "Vos réponses : vous en signez une somme de contrôle",
        sign: "Signer avec votre clé d'accès",
        rule: "Si votre clé de sécurité vous est demandée à un autre moment, arrêtez-vous et appelez-nous.",
        back: "Retour au dossier, sans signer",
    },
    second_look: SecondLookWords {
        title: "Signé en votre nom",
        lead: "Voici vos décisions des 30 derniers jours, telles qu'elles figurent au journal. Cet ordinateur les a vérifiées, sans interroger la page où vous avez signé. Retirez celles que vous n'avez pas prises.",
        none: "Le journal ne contient aucune décision de votre part pour les 30 derniers jours.",
        not_shown: "Les serveurs ne montrent pas sur quoi elle portait. Si cela vous surprend, appelez la personne qui gère le serveur de votre organisation.",
        by_key_file: "Signée avec votre fichier de clé, et définitive",
        by_passkey: "Signée avec votre clé d'accès",
        confirmed: "Signée avec votre clé d'accès, et confirmée",
        confirm: "Confirmer mon approbation",
        confirm_hint: "Elle compte alors aussitôt. Ne le faites que si vous avez décidé exactement ce qui est écrit ici.",
        sent: "Signé et envoyé. Le journal le montrera dans un instant : rechargez cette page.",
    },
    desk: super::desk::french::FRENCH,
    sign_in: SignInWords {
        title: "Se connecter",
        hint: "Utilisez la clé d'accès de cet ordinateur, avec votre empreinte digitale, votre visage ou un code PIN.",
        button: "Se connecter avec votre clé d'accès",
        rule: "Votre clé de sécurité ne sert qu'aux décisions. Si elle vous est demandée ici, arrêtez-vous et appelez-nous.",
        new: "Pas encore de clé d'accès ?",
        enrol: "Utiliser votre invitation",
    },
    enrol: EnrolWords {
        title: "Créer vos clés d'accès",
        begin: "Saisissez le code de votre invitation. Vous créerez ensuite deux clés d'accès : l'une pour vous connecter, l'autre pour signer vos décisions.",
        unknown_code: "Ce code ne fonctionne pas. Il est utilisable une seule fois, dans les 24 heures : demandez-en un nouveau.",
        code: "Code d'invitation",
        next: "Continuer",
        first: [
            "Étape 1 sur 4 : créez la clé d'accès avec laquelle vous vous connecterez. Enregistrez-la sur cet ordinateur.",
            "Étape 2 sur 4 : essayez la clé d'accès avec laquelle vous vous connecterez.",
        ],
        second: [
            "Étape 3 sur 4 : créez la clé d'accès qui signera vos décisions. Munissez-vous de votre clé de sécurité.",
            "Étape 4 sur 4 : essayez la clé d'accès qui signera vos décisions.",
        ],
        begin_one: "Saisissez le code de votre invitation. Vous créerez ensuite la clé d'accès avec laquelle vous vous connecterez.",
        only: [
            "Étape 1 sur 2 : créez votre clé d'accès. Enregistrez-la sur cet ordinateur.",
            "Étape 2 sur 2 : essayez votre clé d'accès.",
        ],
        made_one: "Votre clé d'accès est créée. Vous pouvez vous connecter.",
        make: "Créer la clé d'accès",
        try_it: "Essayer",
        made: "Vos clés d'accès sont créées. La seconde comptera dès que les fichiers de confiance la mentionneront.",
        send: "Envoyez cette ligne à la personne qui tient le fichier de confiance de votre organisation :",
        compare: "Elle l'exécute et vous appelle. Comparez au téléphone ces chiffres et ces lettres :",
        wait: "S'ils sont identiques, votre clé d'accès est inscrite. On vous dira à partir de quand elle compte.",
        sign_in: "Se connecter",
    },
    passkey: PasskeyWords {
        cancelled: "Rien n'a été fait : vous avez annulé, ou le délai est dépassé. Réessayez.",
        address: "Les clés d'accès ne fonctionnent pas à cette adresse. Ouvrez la console à son adresse habituelle.",
        unable: "Ce navigateur ne prend pas en charge les clés d'accès. Utilisez-en un récent.",
        failed: "Cela n'a pas fonctionné. Réessayez, ou appelez-nous.",
        script: "Les scripts sont désactivés dans votre navigateur. Les clés d'accès en ont besoin.",
        development: "Signer avec la clé d'accès de développement",
    },
};
