//! The French texts of an intake desk's pages, which address the user formally (*vous*).

use super::DeskWords;
use crate::words::french::counted;

pub(in crate::words) const FRENCH: DeskWords = DeskWords {
    parts: "Rubriques de la console",
    tasks: "À faire",
    panel: "Collège des droits fondamentaux",
    orders: "Saisir une injonction",
    answers: "Réponses",

    task: "Ce qu'il faut faire",
    contact: "Coordonnées au registre",
    no_tasks: "Il n'y a rien à faire.",
    no_panel: "Aucun dossier n'attend le collège des droits fondamentaux.",
    panel_hint: "Chaque membre ouvre la demande ici, lit l'injonction et décide. Si l'injonction n'a pas été saisie dans cette console, un membre d'un comité vous la montre.",
    more: "Cette liste ne montre que les tâches les plus urgentes. Il y en a d'autres.",
    going_on: "Demandes en cours",
    counts: |tasks, overdue| {
        let tasks = counted(tasks as u32, "tâche", "tâches");
        match overdue {
            0 => format!("{tasks}."),
            _ => format!("{tasks}, dont {overdue} en retard."),
        }
    },

    drop: "Déposez le fichier que l'autorité a envoyé, avec toutes les pièces jointes.",
    drop_again: "Déposez à nouveau l'injonction de cette demande, ou l'injonction corrigée. Choisissez ensuite ce qui reste demandé.",
    unreadable: "Ces fichiers ne contiennent aucune injonction que ce programme sache lire",
    readable: "Il lit les messages au format ETSI TS 103 120 (XML ou JSON), les injonctions signées avec ce programme (JSON) et les formulaires remplis à la main (TOML ou JSON). Si l'injonction est sur papier ou en PDF, déposez la version numérisée ou le PDF, et saisissez son contenu.",
    files: "L'injonction et les pièces jointes",
    files_hint: "Un courriel (.eml), un PDF, un scan ou un message ETSI, jusqu'à 32 Mo en tout. Les fichiers sont conservés dans un dossier, dont le délai court.",
    read: "Lire les fichiers",

    other_file: "Déposer un autre fichier",
    an_order: "Une injonction",
    ready: "Cette injonction peut être saisie",
    ready_hint: "Elle est signée, et rien ne manque.",
    not_ready: "Cette injonction ne peut pas encore être saisie",
    missing: |count| match count {
        0 | 1 => format!("Il manque {count} information : indiquez-la."),
        _ => format!("Il manque {count} informations : indiquez-les."),
    },
    unsigned: "Elle n'est pas signée par l'autorité, et les règles n'acceptent à la place aucune des pièces jointes. Renvoyez-la pour signature, puis déposez ici le fichier signé.",
    other_files: "Elle énumère d'autres fichiers que ceux que vous avez déposés. Déposez-la à nouveau avec toutes les pièces jointes.",
    no_paper: "Déposez aussi la version numérisée ou le PDF de l'injonction : une somme de contrôle du fichier fait partie de la saisie.",
    other_case: "Elle concerne une autre affaire que la demande à remplacer.",
    no_policy: |code| format!("Elle vient de {code}, dont ce bureau n'a pas les règles."),

    said: "Contenu de l'injonction",
    asked_data: "Données demandées",
    found: "Ce qui serait trouvé",
    remarks: "À examiner avant de continuer",
    untried: "Aucune règle n'a encore été contrôlée : il manque trop d'éléments.",
    no_objection: |code| {
        format!("D'après l'injonction elle-même, aucune règle de {code} ne s'y oppose.")
    },
    objections: |code| {
        format!("Selon les règles de {code}, elle ne serait pas recevable en l'état :")
    },
    would_refuse: "Serait refusée",
    would_ask: "Une personne décide",
    found_in: |codes| format!("Données trouvées : {codes}."),
    none_in: |codes| format!("Aucune donnée : {codes}."),
    unknown_in: |codes| {
        format!("Pas de réponse de {codes} : il peut y avoir des données là aussi.")
    },
    not_looked: "Pas encore recherché : cela se fait dès que l'injonction peut être saisie.",

    next: "Ce qu'il faut faire ensuite",
    fill_in: "Compléter ce qui manque",
    fill_in_hint: "Vérifiez aussi ce qui a été repris du fichier.",
    check: "Vérifier à nouveau",
    to_sign: "Faire signer l'injonction",
    to_sign_hint: "La personne compétente de l'autorité signe ce fichier sur son propre appareil et le renvoie :",
    take_order: "Télécharger l'injonction à signer",

    enter: "Saisir l'injonction",
    enter_hint: "Vous ne pourrez pas décider d'une demande que vous avez saisie.",
    search: "Chercher d'abord la personne",
    search_hint: "L'injonction désigne quelqu'un par un numéro de téléphone ou une adresse IP. Les deux comités décident si vous pouvez rechercher de qui il s'agit. La page de la demande vous ramène ensuite à l'injonction.",
    people_found: |subject, code, count| match count {
        0 => format!("{subject} ({code}) : personne n'a été trouvé."),
        1 => format!("{subject} ({code}) : 1 compte a été trouvé."),
        _ => format!("{subject} ({code}) : {count} comptes ont été trouvés."),
    },
    nobody_found: "La recherche n'a trouvé personne. Cette commande rédige la lettre à l'autorité, et y indique les données qui n'ont pas pu être examinées :",
    meant: "Qui l'injonction vise-t-elle ?",
    meant_hint: |subject| {
        format!(
            "Plusieurs comptes ont utilisé {subject}. Si vous ne savez pas lequel est visé, demandez l'heure exacte à l'autorité."
        )
    },
    records_from: |count, first, last| match count {
        1 => format!("1 donnée, {first}"),
        _ => format!("{count} données, {first} – {last}"),
    },
    place: "Dans quels États",
    place_hint: "Une demande est saisie dans chacun d'eux, et décidée séparément.",
    recipient: "Qui reçoit les données",
    recipient_hint: "Seule la clé de ce destinataire les ouvre.",
    searcher: "Qui fait la recherche",
    searcher_hint: "Seule la clé de ce destinataire montre qui a été trouvé.",
    dual: "Où les faits sont-ils aussi punissables ?",
    conflict: "Le droit d'un autre État interdit-il la communication ?",
    protected: "La personne bénéficie-t-elle d'une protection particulière ?",
    unchecked_hint: "Sans réponse, ce point compte comme non vérifié, et l'injonction revient comme incomplète.",
    less: "Demander moins que l'injonction",
    less_hint: "Retirez ce qui n'est pas nécessaire.",
    cap: "Nombre maximal de données",
    cap_hint: "S'il y en a davantage, l'injonction n'est pas saisie.",

    entered: "L'injonction est saisie",
    entered_again: "Cette injonction avait déjà été saisie",
    search_entered: "La recherche est saisie",
    search_entered_again: "Cette recherche avait déjà été saisie",
    not_entered: "Elle n'a pas été saisie ici.",
    entered_before: |person| format!("{person} l'a déjà saisie : c'est la même demande."),
    entered_yourself: "Vous l'avez déjà saisie : c'est la même demande.",
    asked_elsewhere: |count| match count {
        0 | 1 => {
            format!("{count} demande ailleurs porte sur les mêmes comptes ou la même injonction.")
        }
        _ => {
            format!(
                "{count} demandes ailleurs portent sur les mêmes comptes ou la même injonction."
            )
        }
    },
    see_request: "Voir la demande",
    back_to_order: "Retour à l'injonction",

    nothing_to_do: "Vous n'avez rien à faire.",
    findings: "Répondre aux questions laissées ouvertes",
    findings_hint: "Il manque pour les contrôles une réponse qui n'a pas été donnée lors de la saisie. Si la saisie a été faite ici, choisissez « Demander moins ou corriger », déposez à nouveau l'injonction et répondez. Si elle a été faite par une commande, exécutez-la à nouveau avec --findings.",
    by_file: "Votre clé d'accès ne permet pas de signer ceci. Une personne qui possède le fichier de clé approprié peut le faire sur son propre appareil :",
    by_file_yet: "Les clés d'accès ne permettront de signer ceci qu'une fois tous les serveurs mis à jour. D'ici là, signez avec un fichier de clé sur votre propre appareil :",
    called: "Coordonnées utilisées pour l'appel",
    validation: "Le fichier de l'autorité de validation",
    state: "Déclarer ce qui s'est passé",
    sign_statement: "Signer votre déclaration",
    you_state: |authority, reference, fact| {
        format!("Vous déclarez au sujet de la demande {reference} ({authority}) : « {fact}. »")
    },
    ends: "Plus rien ne sera alors communiqué pour cette demande.",
    unread: "Aucun membre d'un comité n'a lu cette injonction. Vérifiez dans l'injonction elle-même qu'elle n'est plus secrète : après votre signature, tout le monde peut en prendre connaissance.",
    look_again: "Aucune donnée n'est communiquée dans les premières minutes qui suivent votre signature. Profitez-en pour demander à un membre d'un comité de vérifier sur un autre appareil : sa page de cette demande montre ce qui a été signé. Si ce n'est pas ce que vous vouliez signer, retirez la demande.",
    stated: "Votre déclaration est inscrite au journal",
    stated_hint: "Cette page en montre les conséquences.",
    clear: "Laisser la demande suivre son cours",
    panel_clears: |authority, reference| {
        format!(
            "En tant que membre du collège des droits fondamentaux, vous laissez la demande {reference} ({authority}) suivre son cours."
        )
    },
    panel_refuses: |authority, reference, reason| {
        format!(
            "En tant que membre du collège des droits fondamentaux, vous refusez la demande {reference} ({authority}). Votre motif : {reason}."
        )
    },
    panel_final: "Vous ne pouvez décider qu'une seule fois : cette décision est définitive.",
    acts: "Ce que vous pouvez faire",
    call: |contact| {
        format!(
            "Appelez {contact}. N'utilisez jamais un numéro qui figure dans l'injonction : un faussaire y met le sien."
        )
    },
    answer: "Obtenir la réponse",
    answer_order: "Autres fichiers (rarement nécessaires)",
    answer_hint: "Les données ne s'ouvrent qu'une fois. Ajoutez le certificat de l'autorité si elle l'a envoyé après l'injonction.",
    open_answer: "Ouvrir les données",
    find: "Rechercher de qui il s'agit",
    find_hint: "La personne qui a la clé du destinataire exécute cette commande, et vous remet le fichier obtenu. Déposez ici ce fichier avec l'injonction : vous pourrez alors la saisir au sujet de la personne trouvée.",
    found_hint: "La recherche a été faite. Demandez le fichier de son résultat à la personne qui a la clé du destinataire. Déposez ici ce fichier avec l'injonction : vous pourrez alors la saisir au sujet de la personne trouvée.",
    by_recipient: "Sur l'appareil du destinataire :",
    found_files: "Le fichier issu de la recherche, et l'injonction avec toutes les pièces jointes",
    letter: "Écrire à l'autorité",
    letter_kind: "Type de courrier",
    plain_letter: "Une lettre",
    annex: "Le formulaire européen (annexe III)",
    own_language: "La langue de l'autorité",
    write: "Rédiger le courrier",
    letter_text: "Texte du courrier",
    letter_edit_hint: "Corrigez le texte si nécessaire et remplissez les blancs (______). Une ligne de === fait de la ligne précédente un titre, et [x] est une case cochée. Vos modifications ne sont pas enregistrées ici : conservez le PDF.",
    download_pdf: "Télécharger en PDF",
    unprintable: "Le PDF ne peut pas afficher ces caractères. Supprimez-les, ou téléchargez-le à nouveau pour imprimer leur code à la place :",
    sent_hint: "Le dossier reste dans « À faire », avec son échéance, jusqu'à ce que vous indiquiez que la réponse ou le refus a été envoyé à l'autorité.",
    answer_due: "Répondre à l'autorité au plus tard le",
    send_answer: "Envoyer la réponse",
    send_answer_hint: "Téléchargez-la dans « Réponses », envoyez-la à l'autorité, puis marquez-la comme envoyée.",
    sent: "Marquer comme envoyé",
    enter_again: "Saisir à nouveau l'injonction",
    enter_again_hint: "Les membres des comités ont refusé la manière dont cette demande a été saisie, et non l'injonction : il n'y a rien à écrire à l'autorité. Corrigez ce qu'ils contestent, puis déposez à nouveau l'injonction.",
    done: "Marquer comme fait",
    replace: "Demander moins ou corriger",
    replace_hint: "Une nouvelle demande remplace celle-ci, et tout le monde décide à nouveau.",
    withdraw: "Retirer la demande",
    withdraw_reason: "Motif",
    withdraw_hint: "Il figure au journal : ne nommez personne.",
    back_to_request: "Retour à la demande",

    no_answers: "Il n'y a pas de réponse ici pour le moment. Pour en obtenir une, ouvrez les données d'une demande : la rubrique « À faire » indique celles qui sont prêtes.",
    encrypted_to: "Chiffrée pour le certificat de l'autorité :",
    has_escapes: "Le PDF ne peut pas afficher certains caractères et indique leur point de code Unicode.",
    answers_hint: "Chacune contient les données, une lettre et la liste de ses fichiers.",
    made_at: "Établie",
    kept_until: "Conservée jusqu'au",
    file: "Fichier",
};
