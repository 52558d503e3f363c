//! The texts of an intake desk's pages. Texts for enumerated values, such as kinds of task, are in
//! [`tables`].

pub(crate) mod facts;
pub(crate) mod tables;

use bailiwick_answer::Language;

use super::{Text, format_count};

/// The accessible name of the navigation tabs.
pub(crate) const PARTS: Text = [
    "Sections of the console",
    "Rubriques de la console",
    "Bereiche der Konsole",
];
pub(crate) const TASKS: Text = ["To do", "À faire", "Zu erledigen"];
pub(crate) const PANEL: Text = [
    "Rights panel",
    "Collège des droits fondamentaux",
    "Grundrechtsgremium",
];
pub(crate) const ORDERS: Text = [
    "Enter an order",
    "Saisir une injonction",
    "Anordnung eintragen",
];
pub(crate) const ANSWERS: Text = ["Answers", "Réponses", "Antworten"];

pub(crate) const TASK: Text = ["What to do", "Ce qu'il faut faire", "Was zu tun ist"];
pub(crate) const CONTACT: Text = [
    "Contact in the register",
    "Coordonnées au registre",
    "Kontakt laut Register",
];
pub(crate) const NO_TASKS: Text = [
    "There is nothing to do.",
    "Il n'y a rien à faire.",
    "Es ist nichts zu erledigen.",
];
pub(crate) const NO_PANEL: Text = [
    "Nothing waits for the rights panel.",
    "Aucun dossier n'attend le collège des droits fondamentaux.",
    "Kein Vorgang wartet auf das Grundrechtsgremium.",
];
pub(crate) const PANEL_HINT: Text = [
    "Each member opens the request here, reads the order and decides. If the order was not entered in this console, a reviewer shows it to you.",
    "Chaque membre ouvre la demande ici, lit l'injonction et décide. Si l'injonction n'a pas été saisie dans cette console, un membre d'un comité vous la montre.",
    "Jedes Mitglied öffnet das Ersuchen hier, liest die Anordnung und entscheidet. Wurde die Anordnung nicht in dieser Konsole eingetragen, zeigt ein Ausschussmitglied sie Ihnen.",
];
pub(crate) const MORE: Text = [
    "This list shows only the most urgent tasks. There are more.",
    "Cette liste ne montre que les tâches les plus urgentes. Il y en a d'autres.",
    "Diese Liste zeigt nur die dringendsten Aufgaben. Es gibt weitere.",
];
/// The heading of the list of requests in progress.
pub(crate) const GOING_ON: Text = [
    "Requests in progress",
    "Demandes en cours",
    "Laufende Ersuchen",
];

pub(crate) const DROP: Text = [
    "Drop the file that the authority sent, with everything that came with it.",
    "Déposez le fichier que l'autorité a envoyé, avec toutes les pièces jointes.",
    "Legen Sie die Datei ab, die die Behörde geschickt hat, mit allen Anlagen.",
];
pub(crate) const DROP_AGAIN: Text = [
    "Drop the order of this request again, or the corrected one. Then choose what is still asked for.",
    "Déposez à nouveau l'injonction de cette demande, ou l'injonction corrigée. Choisissez ensuite ce qui reste demandé.",
    "Legen Sie die Anordnung zu diesem Ersuchen noch einmal ab, oder die berichtigte. Wählen Sie dann, was noch verlangt wird.",
];
pub(crate) const UNREADABLE: Text = [
    "These files contain no order that this program can read",
    "Ces fichiers ne contiennent aucune injonction que ce programme sache lire",
    "Diese Dateien enthalten keine Anordnung, die das Programm lesen kann",
];
/// The description of the file formats that the console can read.
pub(crate) const READABLE: Text = [
    "It reads messages in the format ETSI TS 103 120 (XML or JSON), orders that an officer has signed with this program (JSON), and forms that somebody has filled in (TOML or JSON). If the order came on paper or as a PDF, drop the scan or the PDF, and type in what it says.",
    "Il lit les messages au format ETSI TS 103 120 (XML ou JSON), les injonctions signées avec ce programme (JSON) et les formulaires remplis à la main (TOML ou JSON). Si l'injonction est sur papier ou en PDF, déposez la version numérisée ou le PDF, et saisissez son contenu.",
    "Es liest Nachrichten im Format ETSI TS 103 120 (XML oder JSON), Anordnungen, die mit diesem Programm unterschrieben wurden (JSON), und ausgefüllte Formulare (TOML oder JSON). Kam die Anordnung auf Papier oder als PDF, legen Sie den Scan oder das PDF ab und geben den Inhalt ein.",
];
pub(crate) const FILES: Text = [
    "The order, and the files that came with it",
    "L'injonction et les pièces jointes",
    "Die Anordnung und ihre Anlagen",
];
pub(crate) const FILES_HINT: Text = [
    "An e-mail (.eml), a PDF, a scan or an ETSI message, up to 32 MB in all. The files are kept as a case, and its deadline runs.",
    "Un courriel (.eml), un PDF, un scan ou un message ETSI, jusqu'à 32 Mo en tout. Les fichiers sont conservés dans un dossier, dont le délai court.",
    "Eine E-Mail (.eml), ein PDF, ein Scan oder eine ETSI-Nachricht, zusammen bis 32 MB. Die Dateien werden als Vorgang aufbewahrt, und seine Frist läuft.",
];
pub(crate) const READ: Text = ["Read the files", "Lire les fichiers", "Dateien lesen"];

pub(crate) const OTHER_FILE: Text = [
    "Drop another file",
    "Déposer un autre fichier",
    "Eine andere Datei ablegen",
];
/// The headline of an order whose authority is not known yet.
pub(crate) const AN_ORDER: Text = ["An order", "Une injonction", "Eine Anordnung"];
pub(crate) const READY: Text = [
    "This order can be entered",
    "Cette injonction peut être saisie",
    "Diese Anordnung kann eingetragen werden",
];
pub(crate) const READY_HINT: Text = [
    "Its officer has signed it, and nothing is missing.",
    "Elle est signée, et rien ne manque.",
    "Sie ist unterschrieben, und es fehlt nichts.",
];
pub(crate) const NOT_READY: Text = [
    "This order cannot be entered yet",
    "Cette injonction ne peut pas encore être saisie",
    "Diese Anordnung kann noch nicht eingetragen werden",
];
pub(crate) const UNSIGNED: Text = [
    "The authority's officer has not signed it, and the policy accepts nothing that came with it instead. Send it back to be signed, then enter the signed file as a new order.",
    "Elle n'est pas signée par l'autorité, et les règles n'acceptent à la place aucune des pièces jointes. Renvoyez-la pour signature, puis saisissez le fichier signé comme nouvelle injonction.",
    "Die Behörde hat sie nicht unterschrieben, und die Regeln lassen nichts von dem, was beiliegt, als Ersatz zu. Senden Sie sie zur Unterschrift zurück, und tragen Sie dann die unterschriebene Datei als neue Anordnung ein.",
];
pub(crate) const OTHER_FILES: Text = [
    "It lists other files than those that you dropped. Drop it again with everything that came with it.",
    "Elle énumère d'autres fichiers que ceux que vous avez déposés. Déposez-la à nouveau avec toutes les pièces jointes.",
    "Sie nennt andere Dateien als die abgelegten. Legen Sie sie noch einmal mit allen Anlagen ab.",
];
pub(crate) const NO_PAPER: Text = [
    "Drop the scan or the PDF of the order, too: a digest of it is part of what is entered.",
    "Déposez aussi la version numérisée ou le PDF de l'injonction : une somme de contrôle du fichier fait partie de la saisie.",
    "Legen Sie auch den Scan oder das PDF der Anordnung ab: Die Prüfsumme wird mit eingetragen.",
];
pub(crate) const OTHER_CASE: Text = [
    "It belongs to another case than the request that you are replacing.",
    "Elle concerne une autre affaire que la demande à remplacer.",
    "Sie hat ein anderes Aktenzeichen als das Ersuchen, das Sie ersetzen.",
];

pub(crate) const SAID: Text = ["What it says", "Contenu de l'injonction", "Was darin steht"];
pub(crate) const ASKED_DATA: Text = ["Asks for", "Données demandées", "Verlangt"];
pub(crate) const FOUND: Text = [
    "What would be found",
    "Ce qui serait trouvé",
    "Was gefunden würde",
];
pub(crate) const REMARKS: Text = [
    "Check this before you go on",
    "À examiner avant de continuer",
    "Prüfen Sie das, bevor Sie weitermachen",
];
pub(crate) const UNTRIED: Text = [
    "No rules have been checked yet: too much is missing.",
    "Aucune règle n'a encore été contrôlée : il manque trop d'éléments.",
    "Es wurde noch keine Regel geprüft: Es fehlen zu viele Angaben.",
];
pub(crate) const WOULD_REFUSE: Text = ["Would be refused", "Serait refusée", "Würde abgelehnt"];
pub(crate) const WOULD_ASK: Text = [
    "A person decides",
    "Une personne décide",
    "Ein Mensch entscheidet",
];

pub(crate) const NEXT: Text = [
    "What to do next",
    "Ce qu'il faut faire ensuite",
    "Was als Nächstes zu tun ist",
];
pub(crate) const FILL_IN: Text = [
    "Fill in what is missing",
    "Compléter ce qui manque",
    "Fehlendes ergänzen",
];
pub(crate) const FILL_IN_HINT: Text = [
    "Also check what was taken from the file.",
    "Vérifiez aussi ce qui a été repris du fichier.",
    "Prüfen Sie auch, was aus der Datei übernommen wurde.",
];
pub(crate) const CHECK: Text = ["Check again", "Vérifier à nouveau", "Noch einmal prüfen"];
pub(crate) const TO_SIGN: Text = [
    "Have the order signed",
    "Faire signer l'injonction",
    "Anordnung unterschreiben lassen",
];
pub(crate) const TO_SIGN_HINT: Text = [
    "The authority's officer signs this file on their own device, and sends it back:",
    "La personne compétente de l'autorité signe ce fichier sur son propre appareil et le renvoie :",
    "Die zuständige Person der Behörde unterschreibt diese Datei auf ihrem eigenen Gerät und schickt sie zurück:",
];
pub(crate) const TAKE_ORDER: Text = [
    "Download the order to sign",
    "Télécharger l'injonction à signer",
    "Anordnung zum Unterschreiben herunterladen",
];

pub(crate) const ENTER: Text = [
    "Enter the order",
    "Saisir l'injonction",
    "Anordnung eintragen",
];
pub(crate) const ENTER_HINT: Text = [
    "You cannot decide on a request that you have entered.",
    "Vous ne pourrez pas décider d'une demande que vous avez saisie.",
    "Über ein Ersuchen, das Sie selbst eingetragen haben, können Sie nicht entscheiden.",
];
/// The title of the search that an order needs if it names a phone number or IP address.
pub(crate) const SEARCH: Text = [
    "Search for the person first",
    "Chercher d'abord la personne",
    "Zuerst die Person suchen",
];
pub(crate) const SEARCH_HINT: Text = [
    "The order names somebody by a phone number or an IP address. Both committees decide whether you may find out whose it is. After that, the page of the request leads you on to the order.",
    "L'injonction désigne quelqu'un par un numéro de téléphone ou une adresse IP. Les deux comités décident si vous pouvez rechercher de qui il s'agit. La page de la demande vous ramène ensuite à l'injonction.",
    "Die Anordnung nennt jemanden mit einer Telefonnummer oder IP-Adresse. Beide Ausschüsse entscheiden, ob Sie feststellen dürfen, wem sie gehört. Danach führt Sie die Seite des Ersuchens weiter zur Anordnung.",
];
/// The warning that a restore or a recovery may have lost records that concern an order.
pub(crate) const MAY_BE_LOST: Text = [
    "After a system failure, such records may have been lost in {places}. An account that seems to have none may have had some, and a phone number may have passed to another account. The answer to the authority says so.",
    "Après une défaillance du système, de telles données ont pu être perdues ({places}). Un compte qui semble ne pas en avoir en avait peut-être, et un numéro de téléphone a pu passer à un autre compte. La réponse à l'autorité le précise.",
    "Nach einem Systemausfall können solche Datensätze in {places} verloren gegangen sein. Ein Konto, das keine zu haben scheint, hatte vielleicht welche, und eine Telefonnummer kann auf ein anderes Konto übergegangen sein. Die Antwort an die Behörde weist darauf hin.",
];
/// The notice that a search found no subject, which is followed by a command.
pub(crate) const NOBODY_FOUND: Text = [
    "The search has found nobody. This command writes the letter to the authority, and names any records that could not be searched:",
    "La recherche n'a trouvé personne. Cette commande rédige la lettre à l'autorité, et y indique les données qui n'ont pas pu être examinées :",
    "Die Suche hat niemanden gefunden. Dieser Befehl erstellt das Schreiben an die Behörde und nennt darin die Daten, die nicht durchsucht werden konnten:",
];
/// The label of the choice among several people who used the same number or address. The hint
/// names that number or address.
pub(crate) const MEANT: Text = [
    "Whom does the order mean?",
    "Qui l'injonction vise-t-elle ?",
    "Wen meint die Anordnung?",
];
pub(crate) const PLACE: Text = [
    "In which jurisdictions",
    "Dans quels États",
    "In welchen Staaten",
];
pub(crate) const PLACE_HINT: Text = [
    "A request is entered in each of them, and decided separately.",
    "Une demande est saisie dans chacun d'eux, et décidée séparément.",
    "In jedem wird ein Ersuchen eingetragen und gesondert entschieden.",
];
pub(crate) const RECIPIENT: Text = [
    "Who receives the records",
    "Qui reçoit les données",
    "Wer die Datensätze erhält",
];
pub(crate) const RECIPIENT_HINT: Text = [
    "Only this recipient's key opens them.",
    "Seule la clé de ce destinataire les ouvre.",
    "Nur der Schlüssel dieses Empfängers öffnet sie.",
];
/// The label of the recipient field for a search.
pub(crate) const SEARCHER: Text = [
    "Who makes the search",
    "Qui fait la recherche",
    "Wer die Suche ausführt",
];
pub(crate) const SEARCHER_HINT: Text = [
    "Only this recipient's key shows who was found.",
    "Seule la clé de ce destinataire montre qui a été trouvé.",
    "Nur der Schlüssel dieses Empfängers zeigt, wer gefunden wurde.",
];
pub(crate) const DUAL: Text = [
    "Where else is the conduct an offence?",
    "Où les faits sont-ils aussi punissables ?",
    "Wo ist das Verhalten außerdem strafbar?",
];
pub(crate) const CONFLICT: Text = [
    "Does another state's law forbid the disclosure?",
    "Le droit d'un autre État interdit-il la communication ?",
    "Verbietet das Recht eines anderen Staates die Herausgabe?",
];
pub(crate) const PROTECTED: Text = [
    "Is the person specially protected?",
    "La personne bénéficie-t-elle d'une protection particulière ?",
    "Ist die Person besonders geschützt?",
];
/// The hint that an unanswered finding counts as not checked.
pub(crate) const UNCHECKED_HINT: Text = [
    "If you leave this open, it counts as not checked, and the order comes back as incomplete.",
    "Sans réponse, ce point compte comme non vérifié, et l'injonction revient comme incomplète.",
    "Lassen Sie das offen, gilt es als nicht geprüft, und die Anordnung kommt als unvollständig zurück.",
];
pub(crate) const LESS: Text = [
    "Ask for less than the order does",
    "Demander moins que l'injonction",
    "Weniger verlangen als die Anordnung",
];
pub(crate) const LESS_HINT: Text = [
    "Remove what is not needed.",
    "Retirez ce qui n'est pas nécessaire.",
    "Entfernen Sie, was nicht erforderlich ist.",
];
pub(crate) const CAP: Text = [
    "Maximum number of records",
    "Nombre maximal de données",
    "Höchstzahl der Datensätze",
];
pub(crate) const CAP_HINT: Text = [
    "If more are found, the order is not entered.",
    "S'il y en a davantage, l'injonction n'est pas saisie.",
    "Werden mehr gefunden, wird die Anordnung nicht eingetragen.",
];

pub(crate) const ENTERED: Text = [
    "The order has been entered",
    "L'injonction est saisie",
    "Die Anordnung ist eingetragen",
];
pub(crate) const ENTERED_AGAIN: Text = [
    "This order was entered before",
    "Cette injonction avait déjà été saisie",
    "Diese Anordnung war schon eingetragen",
];
/// The heading that confirms that a search was entered.
pub(crate) const SEARCH_ENTERED: Text = [
    "The search has been entered",
    "La recherche est saisie",
    "Die Suche ist eingetragen",
];
pub(crate) const SEARCH_ENTERED_AGAIN: Text = [
    "This search was entered before",
    "Cette recherche avait déjà été saisie",
    "Diese Suche war schon eingetragen",
];
pub(crate) const NOT_ENTERED: Text = [
    "It was not entered here.",
    "Elle n'a pas été saisie ici.",
    "Hier wurde sie nicht eingetragen.",
];
pub(crate) const BEFORE_RESTORE: Text = [
    "This order may have been answered already, because earlier requests were lost when a backup was restored. Check your files, and withdraw the new request if it was.",
    "Cette injonction a peut-être déjà reçu une réponse, car des demandes antérieures ont été perdues lors de la restauration d'une sauvegarde. Vérifiez vos dossiers et, le cas échéant, retirez la nouvelle demande.",
    "Diese Anordnung wurde vielleicht schon beantwortet, denn beim Einspielen einer Sicherung gingen frühere Ersuchen verloren. Prüfen Sie Ihre Akten und nehmen Sie das neue Ersuchen gegebenenfalls zurück.",
];
pub(crate) const ANSWERED_BEFORE: Text = [
    "An order with this authority and reference was answered before a backup was restored. Withdraw the new request if it is for the same order.",
    "Une injonction de cette autorité portant cette référence a reçu une réponse avant la restauration d'une sauvegarde. Retirez la nouvelle demande s'il s'agit de la même injonction.",
    "Eine Anordnung dieser Behörde mit diesem Aktenzeichen wurde vor dem Einspielen einer Sicherung beantwortet. Nehmen Sie das neue Ersuchen zurück, wenn es dieselbe Anordnung betrifft.",
];
pub(crate) const NOT_APPLIED: Text = [
    "A request for this order is already open, so your changes were not applied. To correct it, replace it on the request's page.",
    "Une demande est déjà ouverte pour cette injonction : vos modifications n'ont pas été appliquées. Pour la corriger, remplacez-la depuis la page de la demande.",
    "Zu dieser Anordnung ist schon ein Ersuchen offen, daher wurden Ihre Änderungen nicht übernommen. Um es zu berichtigen, ersetzen Sie es auf der Seite des Ersuchens.",
];
pub(crate) const ENTERED_YOURSELF: Text = [
    "You have already entered it: this is the same request.",
    "Vous l'avez déjà saisie : c'est la même demande.",
    "Sie haben sie schon eingetragen: Es ist dasselbe Ersuchen.",
];
pub(crate) const SEE_REQUEST: Text = ["See the request", "Voir la demande", "Ersuchen ansehen"];
pub(crate) const BACK_TO_ORDER: Text = [
    "Back to the order",
    "Retour à l'injonction",
    "Zurück zur Anordnung",
];

pub(crate) const NOTHING_TO_DO: Text = [
    "There is nothing for you to do.",
    "Vous n'avez rien à faire.",
    "Für Sie ist nichts zu tun.",
];
/// The to-do text that is shown if the clerk left a finding unanswered that the approvers need.
pub(crate) const FINDINGS: Text = [
    "Answer what was left open",
    "Répondre aux questions laissées ouvertes",
    "Offene Fragen beantworten",
];
pub(crate) const FINDINGS_HINT: Text = [
    "The checks need an answer that was left open when this was entered. If you entered it here, choose “Ask for less, or correct it”, drop the order again, and answer. If a command entered it, run that command again with --findings.",
    "Il manque pour les contrôles une réponse qui n'a pas été donnée lors de la saisie. Si la saisie a été faite ici, choisissez « Demander moins ou corriger », déposez à nouveau l'injonction et répondez. Si elle a été faite par une commande, exécutez-la à nouveau avec --findings.",
    "Für die Prüfung fehlt eine Antwort, die beim Eintragen offen geblieben ist. Wurde hier eingetragen, wählen Sie „Weniger verlangen oder berichtigen“, legen Sie die Anordnung noch einmal ab und antworten Sie. Wurde mit einem Befehl eingetragen, führen Sie ihn noch einmal mit --findings aus.",
];
/// The text that introduces the shell commands for signing a statement, shown to a user whose
/// passkey may not sign it. `by_file_yet` is used instead while the servers accept no passkeys
/// at all.
pub(crate) const BY_FILE: Text = [
    "Your passkey cannot sign this. Somebody with the right key file can, on their own device:",
    "Votre clé d'accès ne permet pas de signer ceci. Une personne qui possède le fichier de clé approprié peut le faire sur son propre appareil :",
    "Mit Ihrem Passkey können Sie das nicht unterschreiben. Wer die passende Schlüsseldatei hat, kann es auf dem eigenen Gerät tun:",
];
pub(crate) const BY_FILE_YET: Text = [
    "Passkeys cannot sign this until every server has been updated. Until then, sign it with a key file on your own device:",
    "Les clés d'accès ne permettront de signer ceci qu'une fois tous les serveurs mis à jour. D'ici là, signez avec un fichier de clé sur votre propre appareil :",
    "Mit Passkeys kann man das erst unterschreiben, wenn alle Server aktualisiert sind. Unterschreiben Sie bis dahin mit einer Schlüsseldatei auf dem eigenen Gerät:",
];
pub(crate) const CALLED: Text = [
    "Contact that you called",
    "Coordonnées utilisées pour l'appel",
    "Angerufener Kontakt",
];
pub(crate) const VALIDATION: Text = [
    "The file from the validating authority",
    "Le fichier de l'autorité de validation",
    "Die Datei der bestätigenden Behörde",
];
pub(crate) const STATE: Text = [
    "State what has happened",
    "Déclarer ce qui s'est passé",
    "Festhalten, was geschehen ist",
];
pub(crate) const SIGN_STATEMENT: Text = [
    "Sign your statement",
    "Signer votre déclaration",
    "Erklärung unterschreiben",
];
/// The warning for a statement that stops any further disclosure.
pub(crate) const ENDS: Text = [
    "After that, nothing more is disclosed for this request.",
    "Plus rien ne sera alors communiqué pour cette demande.",
    "Danach wird zu diesem Ersuchen nichts mehr herausgegeben.",
];
/// The warning before a user ends the secrecy of an order that no approver has read.
pub(crate) const UNREAD: Text = [
    "No committee member has read this order. Check in the order itself that it is no longer secret: once you have signed, anybody may learn of it.",
    "Aucun membre d'un comité n'a lu cette injonction. Vérifiez dans l'injonction elle-même qu'elle n'est plus secrète : après votre signature, tout le monde peut en prendre connaissance.",
    "Kein Ausschussmitglied hat diese Anordnung gelesen. Sehen Sie in der Anordnung selbst nach, ob sie nicht mehr geheim ist: Nach Ihrer Unterschrift kann jeder davon erfahren.",
];
/// The advice to check a signed statement on another device (a second look), shown for a
/// statement that lets the request proceed.
pub(crate) const LOOK_AGAIN: Text = [
    "No records are released in the first minutes after you sign. Use this time to ask a reviewer to check on another device: their page of this request shows what was signed. If that is not what you meant to sign, withdraw the request.",
    "Aucune donnée n'est communiquée dans les premières minutes qui suivent votre signature. Profitez-en pour demander à un membre d'un comité de vérifier sur un autre appareil : sa page de cette demande montre ce qui a été signé. Si ce n'est pas ce que vous vouliez signer, retirez la demande.",
    "In den ersten Minuten nach Ihrer Unterschrift wird nichts herausgegeben. Bitten Sie in dieser Zeit ein Ausschussmitglied, auf einem anderen Gerät nachzusehen: Seine Seite zu diesem Ersuchen zeigt, was unterschrieben wurde. Wollten Sie das nicht unterschreiben, ziehen Sie das Ersuchen zurück.",
];
pub(crate) const STATED: Text = [
    "Your statement is logged",
    "Votre déclaration est inscrite au journal",
    "Ihre Erklärung steht im Protokoll",
];
pub(crate) const STATED_HINT: Text = [
    "This page shows what follows from it.",
    "Cette page en montre les conséquences.",
    "Diese Seite zeigt, was daraus folgt.",
];
pub(crate) const CLEAR: Text = [
    "Let the request go on",
    "Laisser la demande suivre son cours",
    "Weitere Bearbeitung zulassen",
];
pub(crate) const PANEL_FINAL: Text = [
    "You can decide only once: this decision cannot be changed.",
    "Vous ne pouvez décider qu'une seule fois : cette décision est définitive.",
    "Sie können nur einmal entscheiden: Diese Entscheidung lässt sich nicht ändern.",
];
pub(crate) const ACTS: Text = [
    "What you can do",
    "Ce que vous pouvez faire",
    "Was Sie tun können",
];
pub(crate) const ANSWER: Text = ["Get the answer", "Obtenir la réponse", "Antwort holen"];
pub(crate) const ANSWER_ORDER: Text = [
    "Further files (rarely needed)",
    "Autres fichiers (rarement nécessaires)",
    "Weitere Dateien (selten nötig)",
];
pub(crate) const ANSWER_HINT: Text = [
    "Records open only once. Add the authority's certificate if it sent one after the order.",
    "Les données ne s'ouvrent qu'une fois. Ajoutez le certificat de l'autorité si elle l'a envoyé après l'injonction.",
    "Die Datensätze lassen sich nur einmal öffnen. Fügen Sie das Zertifikat der Behörde hinzu, wenn sie es nach der Anordnung geschickt hat.",
];
pub(crate) const OPEN_ANSWER: Text = [
    "Open the records",
    "Ouvrir les données",
    "Datensätze öffnen",
];
/// The to-do text for running an approved search. The following fields explain how to run it,
/// introduce the command, and name the files to upload afterwards.
pub(crate) const FIND: Text = [
    "Find out whose it is",
    "Rechercher de qui il s'agit",
    "Feststellen, wem es gehört",
];
pub(crate) const FIND_HINT: Text = [
    "Whoever has the recipient's key runs this command, and gives you the file that it writes. Drop that file here, with the order: then you can enter the order about the person who was found.",
    "La personne qui a la clé du destinataire exécute cette commande, et vous remet le fichier obtenu. Déposez ici ce fichier avec l'injonction : vous pourrez alors la saisir au sujet de la personne trouvée.",
    "Wer den Schlüssel des Empfängers hat, führt diesen Befehl aus und gibt Ihnen die Datei, die dabei entsteht. Legen Sie diese Datei hier zusammen mit der Anordnung ab: Dann können Sie die Anordnung zu der gefundenen Person eintragen.",
];
/// The explanation that replaces `find_hint` once the search has been run.
pub(crate) const FOUND_HINT: Text = [
    "The search has been made. Ask whoever has the recipient's key for the file with its result. Drop that file here, with the order: then you can enter the order about the person who was found.",
    "La recherche a été faite. Demandez le fichier de son résultat à la personne qui a la clé du destinataire. Déposez ici ce fichier avec l'injonction : vous pourrez alors la saisir au sujet de la personne trouvée.",
    "Die Suche ist erfolgt. Wer den Schlüssel des Empfängers hat, gibt Ihnen die Datei mit dem Ergebnis. Legen Sie diese Datei hier zusammen mit der Anordnung ab: Dann können Sie die Anordnung zu der gefundenen Person eintragen.",
];
pub(crate) const BY_RECIPIENT: Text = [
    "On the recipient's device:",
    "Sur l'appareil du destinataire :",
    "Auf dem Gerät des Empfängers:",
];
pub(crate) const FOUND_FILES: Text = [
    "The file from the search, and the order with everything that came with it",
    "Le fichier issu de la recherche, et l'injonction avec toutes les pièces jointes",
    "Die Datei aus der Suche, und die Anordnung mit allen Anlagen",
];
pub(crate) const LETTER: Text = [
    "Write to the authority",
    "Écrire à l'autorité",
    "An die Behörde schreiben",
];
pub(crate) const LETTER_KIND: Text = ["Type of letter", "Type de courrier", "Art des Schreibens"];
pub(crate) const PLAIN_LETTER: Text = ["A letter", "Une lettre", "Ein Brief"];
pub(crate) const ANNEX: Text = [
    "The European form (Annex III)",
    "Le formulaire européen (annexe III)",
    "Das europäische Formular (Anhang III)",
];
pub(crate) const OWN_LANGUAGE: Text = [
    "The authority's language",
    "La langue de l'autorité",
    "Die Sprache der Behörde",
];
pub(crate) const WRITE: Text = [
    "Write the letter",
    "Rédiger le courrier",
    "Schreiben erstellen",
];
pub(crate) const LETTER_TEXT: Text = [
    "Text of the letter",
    "Texte du courrier",
    "Text des Schreibens",
];
pub(crate) const LETTER_EDIT_HINT: Text = [
    "Correct the text where needed, and fill in any blanks (______). A line of === makes the line above it a heading, and [x] is a ticked box. Your changes are not saved here, so keep the PDF.",
    "Corrigez le texte si nécessaire et remplissez les blancs (______). Une ligne de === fait de la ligne précédente un titre, et [x] est une case cochée. Vos modifications ne sont pas enregistrées ici : conservez le PDF.",
    "Berichtigen Sie den Text bei Bedarf, und füllen Sie Lücken (______) aus. Eine Zeile aus === macht die Zeile darüber zur Überschrift, und [x] ist ein angekreuztes Kästchen. Ihre Änderungen werden hier nicht gespeichert. Bewahren Sie deshalb das PDF auf.",
];
pub(crate) const DOWNLOAD_PDF: Text = [
    "Download as PDF",
    "Télécharger en PDF",
    "Als PDF herunterladen",
];
pub(crate) const UNPRINTABLE: Text = [
    "The PDF cannot show these characters. Remove them, or download it again to have their codes printed instead:",
    "Le PDF ne peut pas afficher ces caractères. Supprimez-les, ou téléchargez-le à nouveau pour imprimer leur code à la place :",
    "Das PDF kann diese Zeichen nicht darstellen. Entfernen Sie sie, oder laden Sie es erneut herunter, um stattdessen ihre Codes zu drucken:",
];
pub(crate) const SENT: Text = [
    "Mark as sent",
    "Marquer comme envoyé",
    "Als versandt vermerken",
];
pub(crate) const SENT_HINT: Text = [
    "The case stays under “To do”, with its deadline, until you record that the authority has been sent its answer or the refusal.",
    "Le dossier reste dans « À faire », avec son échéance, jusqu'à ce que vous indiquiez que la réponse ou le refus a été envoyé à l'autorité.",
    "Der Fall bleibt mit seiner Frist unter „Zu erledigen“, bis Sie vermerken, dass die Antwort oder die Ablehnung an die Behörde versandt wurde.",
];
pub(crate) const ANSWER_DUE: Text = [
    "Answer the authority by",
    "Répondre à l'autorité au plus tard le",
    "Der Behörde zu antworten bis",
];
pub(crate) const SEND_ANSWER: Text = ["Send the answer", "Envoyer la réponse", "Antwort versenden"];
pub(crate) const SEND_ANSWER_HINT: Text = [
    "Download it under “Answers”, send it to the authority, and then mark it as sent. With a mail service, “The whole case” does that by e-mail.",
    "Téléchargez-la dans « Réponses », envoyez-la à l'autorité, puis marquez-la comme envoyée. Avec un service de courriel, la page du dossier complet le fait pour vous.",
    "Laden Sie sie unter „Antworten“ herunter, senden Sie sie an die Behörde, und vermerken Sie sie dann als versandt. Mit einem E-Mail-Dienst erledigt das die Seite „Der ganze Fall“.",
];
/// The to-do text that is shown if the approvers refused a request because of how it was
/// entered.
pub(crate) const ENTER_AGAIN: Text = [
    "Enter the order again",
    "Saisir à nouveau l'injonction",
    "Anordnung noch einmal eintragen",
];
pub(crate) const ENTER_AGAIN_HINT: Text = [
    "The committee members refused how this request was entered, and not the order: there is nothing to tell the authority. Correct what they object to, and drop the order again.",
    "Les membres des comités ont refusé la manière dont cette demande a été saisie, et non l'injonction : il n'y a rien à écrire à l'autorité. Corrigez ce qu'ils contestent, puis déposez à nouveau l'injonction.",
    "Die Ausschussmitglieder beanstanden, wie dieses Ersuchen eingetragen wurde, und nicht die Anordnung: Der Behörde ist nichts mitzuteilen. Berichtigen Sie, was sie beanstanden, und legen Sie die Anordnung noch einmal ab.",
];
pub(crate) const DONE: Text = [
    "Mark as done",
    "Marquer comme fait",
    "Als erledigt vermerken",
];
pub(crate) const REPLACE: Text = [
    "Ask for less, or correct it",
    "Demander moins ou corriger",
    "Weniger verlangen oder berichtigen",
];
pub(crate) const REPLACE_HINT: Text = [
    "A new request takes the place of this one, and everybody decides again.",
    "Une nouvelle demande remplace celle-ci, et tout le monde décide à nouveau.",
    "Ein neues Ersuchen tritt an die Stelle dieses Ersuchens, und alle entscheiden neu.",
];
pub(crate) const WITHDRAW: Text = [
    "Withdraw the request",
    "Retirer la demande",
    "Ersuchen zurückziehen",
];
pub(crate) const WITHDRAW_REASON: Text = ["Reason", "Motif", "Grund"];
pub(crate) const WITHDRAW_HINT: Text = [
    "It appears in the log, so do not name anybody.",
    "Il figure au journal : ne nommez personne.",
    "Er steht im Protokoll: Nennen Sie keine Namen.",
];
pub(crate) const BACK_TO_REQUEST: Text = [
    "Back to the request",
    "Retour à la demande",
    "Zurück zum Ersuchen",
];

pub(crate) const NO_ANSWERS: Text = [
    "There are no answers here at the moment. To get one, open the records of a request: “To do” lists those that are ready.",
    "Il n'y a pas de réponse ici pour le moment. Pour en obtenir une, ouvrez les données d'une demande : la rubrique « À faire » indique celles qui sont prêtes.",
    "Derzeit gibt es hier keine Antworten. Um eine zu erhalten, öffnen Sie die Datensätze eines Ersuchens: Unter „Zu erledigen“ steht, welche bereitliegen.",
];
pub(crate) const ANSWERS_HINT: Text = [
    "Each holds the records, a letter and a list of its files.",
    "Chacune contient les données, une lettre et la liste de ses fichiers.",
    "Jede enthält die Datensätze, einen Brief und eine Liste ihrer Dateien.",
];
pub(crate) const ENCRYPTED_TO: Text = [
    "Encrypted to the authority's certificate:",
    "Chiffrée pour le certificat de l'autorité :",
    "Verschlüsselt für das Zertifikat der Behörde:",
];
pub(crate) const HAS_ESCAPES: Text = [
    "The PDF cannot show some characters, and has their Unicode code points instead.",
    "Le PDF ne peut pas afficher certains caractères et indique leur point de code Unicode.",
    "Das PDF kann einige Zeichen nicht darstellen und nennt stattdessen ihre Unicode-Codepunkte.",
];
pub(crate) const MADE_AT: Text = ["Created", "Établie", "Erstellt"];
pub(crate) const KEPT_UNTIL: Text = ["Kept until", "Conservée jusqu'au", "Aufbewahrt bis"];
pub(crate) const FILE: Text = ["File", "Fichier", "Datei"];

/// Formats the number of tasks, and how many of them are overdue.
pub(crate) fn counts(language: Language, tasks: usize, overdue: usize) -> String {
    match language {
        Language::English => {
            let tasks = format_count(language, tasks as u32, "task", "tasks");
            match overdue {
                0 => format!("{tasks}."),
                _ => format!("{tasks}, {overdue} overdue."),
            }
        }
        Language::French => {
            let tasks = format_count(language, tasks as u32, "tâche", "tâches");
            match overdue {
                0 => format!("{tasks}."),
                _ => format!("{tasks}, dont {overdue} en retard."),
            }
        }
        Language::German => {
            let tasks = format_count(language, tasks as u32, "Aufgabe", "Aufgaben");
            match overdue {
                0 => format!("{tasks}."),
                _ => format!("{tasks}, davon {overdue} überfällig."),
            }
        }
    }
}

pub(crate) fn missing(language: Language, count: usize) -> String {
    match language {
        Language::English => match count {
            1 => "1 detail is missing: fill it in.".to_owned(),
            _ => format!("{count} details are missing: fill them in."),
        },
        Language::French => match count {
            0 | 1 => format!("Il manque {count} information : indiquez-la."),
            _ => format!("Il manque {count} informations : indiquez-les."),
        },
        Language::German => match count {
            1 => "1 Angabe fehlt: Ergänzen Sie sie.".to_owned(),
            _ => format!("{count} Angaben fehlen: Ergänzen Sie sie."),
        },
    }
}

pub(crate) fn no_policy(language: Language, jurisdiction: &str) -> String {
    match language {
        Language::English => {
            format!("It comes from {jurisdiction}, for which this desk has no policy.")
        }
        Language::French => {
            format!("Elle vient de {jurisdiction}, dont ce bureau n'a pas les règles.")
        }
        Language::German => {
            format!("Sie kommt aus {jurisdiction}. Dafür hat diese Stelle keine Regeln.")
        }
    }
}

pub(crate) fn no_objection(language: Language, jurisdiction: &str) -> String {
    match language {
        Language::English => {
            format!("Judging by the order alone, no rule of {jurisdiction} stands in its way.")
        }
        Language::French => {
            format!("D'après l'injonction elle-même, aucune règle de {jurisdiction} ne s'y oppose.")
        }
        Language::German => {
            format!(
                "Nach der Anordnung selbst zu urteilen, steht keine Regel von {jurisdiction} entgegen."
            )
        }
    }
}

pub(crate) fn objections(language: Language, jurisdiction: &str) -> String {
    match language {
        Language::English => {
            format!("Under the rules of {jurisdiction}, it would not pass as it is:")
        }
        Language::French => {
            format!("Selon les règles de {jurisdiction}, elle ne serait pas recevable en l'état :")
        }
        Language::German => {
            format!("Nach den Regeln von {jurisdiction} wäre sie so nicht zulässig:")
        }
    }
}

pub(crate) fn found_in(language: Language, jurisdictions: &str) -> String {
    match language {
        Language::English => format!("There are records in {jurisdictions}."),
        Language::French => format!("Données trouvées : {jurisdictions}."),
        Language::German => format!("Es gibt Datensätze in {jurisdictions}."),
    }
}

pub(crate) fn none_in(language: Language, jurisdictions: &str) -> String {
    match language {
        Language::English => format!("There are no records in {jurisdictions}."),
        Language::French => format!("Aucune donnée : {jurisdictions}."),
        Language::German => format!("Es gibt keine Datensätze in {jurisdictions}."),
    }
}

pub(crate) fn unknown_in(language: Language, jurisdictions: &str) -> String {
    match language {
        Language::English => {
            format!("No answer from {jurisdictions}: there may be records there, too.")
        }
        Language::French => {
            format!("Pas de réponse de {jurisdictions} : il peut y avoir des données là aussi.")
        }
        Language::German => {
            format!("Keine Antwort von {jurisdictions}: Auch dort kann es Datensätze geben.")
        }
    }
}

/// Formats a search result from the number or address, the jurisdiction, and the number of
/// people found.
pub(crate) fn people_found(
    language: Language,
    subject: &str,
    jurisdiction: &str,
    count: usize,
) -> String {
    match language {
        Language::English => match count {
            0 => format!("{subject} ({jurisdiction}): nobody was found."),
            1 => format!("{subject} ({jurisdiction}): 1 account was found."),
            _ => format!("{subject} ({jurisdiction}): {count} accounts were found."),
        },
        Language::French => match count {
            0 => format!("{subject} ({jurisdiction}) : personne n'a été trouvé."),
            1 => format!("{subject} ({jurisdiction}) : 1 compte a été trouvé."),
            _ => format!("{subject} ({jurisdiction}) : {count} comptes ont été trouvés."),
        },
        Language::German => match count {
            0 => format!("{subject} ({jurisdiction}): Niemand wurde gefunden."),
            1 => format!("{subject} ({jurisdiction}): 1 Konto wurde gefunden."),
            _ => format!("{subject} ({jurisdiction}): {count} Konten wurden gefunden."),
        },
    }
}

pub(crate) fn meant_hint(language: Language, subject: &str) -> String {
    match language {
        Language::English => {
            format!(
                "Several accounts have used {subject}. If you cannot tell which one is meant, ask the authority for the exact time."
            )
        }
        Language::French => {
            format!(
                "Plusieurs comptes ont utilisé {subject}. Si vous ne savez pas lequel est visé, demandez l'heure exacte à l'autorité."
            )
        }
        Language::German => {
            format!(
                "Mehrere Konten haben {subject} verwendet. Wissen Sie nicht, welches gemeint ist, fragen Sie die Behörde nach der genauen Uhrzeit."
            )
        }
    }
}

/// Formats the number of a person's records, and the times of the first and the last.
pub(crate) fn records_from(language: Language, count: u32, first: &str, last: &str) -> String {
    match language {
        Language::English => match count {
            1 => format!("1 record, {first}"),
            _ => format!("{count} records, {first} – {last}"),
        },
        Language::French => match count {
            1 => format!("1 donnée, {first}"),
            _ => format!("{count} données, {first} – {last}"),
        },
        Language::German => match count {
            1 => format!("1 Datensatz, {first}"),
            _ => format!("{count} Datensätze, {first} – {last}"),
        },
    }
}

pub(crate) fn changed_meanwhile(language: Language, field: &str, value: &str) -> String {
    match language {
        Language::English => format!(
            "“{field}” was changed after you opened this page, so your entry “{value}” was not saved. The form shows the saved value."
        ),
        Language::French => format!(
            "« {field} » a été modifié après l'ouverture de cette page : votre saisie « {value} » n'a pas été enregistrée. Le formulaire montre la valeur enregistrée."
        ),
        Language::German => format!(
            "„{field}“ wurde geändert, nachdem Sie diese Seite geöffnet haben. Ihre Eingabe „{value}“ wurde deshalb nicht gespeichert. Das Formular zeigt den gespeicherten Wert."
        ),
    }
}

pub(crate) fn entered_before(language: Language, person: &str) -> String {
    match language {
        Language::English => format!("{person} has already entered it: this is the same request."),
        Language::French => format!("{person} l'a déjà saisie : c'est la même demande."),
        Language::German => {
            format!("{person} hat sie schon eingetragen: Es ist dasselbe Ersuchen.")
        }
    }
}

pub(crate) fn asked_elsewhere(language: Language, count: usize) -> String {
    match language {
        Language::English => match count {
            1 => "1 request elsewhere concerns the same accounts or the same order.".to_owned(),
            _ => {
                format!("{count} requests elsewhere concern the same accounts or the same order.")
            }
        },
        Language::French => match count {
            0 | 1 => {
                format!(
                    "{count} demande ailleurs porte sur les mêmes comptes ou la même injonction."
                )
            }
            _ => {
                format!(
                    "{count} demandes ailleurs portent sur les mêmes comptes ou la même injonction."
                )
            }
        },
        Language::German => match count {
            1 => "1 Ersuchen an anderer Stelle betrifft dieselben Konten oder dieselbe Anordnung."
                .to_owned(),
            _ => format!(
                "{count} Ersuchen an anderer Stelle betreffen dieselben Konten oder dieselbe Anordnung."
            ),
        },
    }
}

/// Formats the signing prompt from the authority, its reference, and the stated fact.
pub(crate) fn you_state(
    language: Language,
    authority: &str,
    reference: &str,
    fact: &str,
) -> String {
    match language {
        Language::English => {
            format!("For the request from {authority} ({reference}), you state: “{fact}.”")
        }
        Language::French => {
            format!("Vous déclarez au sujet de la demande {reference} ({authority}) : « {fact}. »")
        }
        Language::German => {
            format!("Sie erklären zum Ersuchen von {authority} ({reference}): „{fact}.“")
        }
    }
}

/// Formats the prompt for letting a request proceed, from the authority and its reference.
pub(crate) fn panel_clears(language: Language, authority: &str, reference: &str) -> String {
    match language {
        Language::English => {
            format!(
                "As a member of the rights panel, you let the request from {authority} ({reference}) go on to the reviewers."
            )
        }
        Language::French => {
            format!(
                "En tant que membre du collège des droits fondamentaux, vous laissez la demande {reference} ({authority}) suivre son cours."
            )
        }
        Language::German => {
            format!(
                "Als Mitglied des Grundrechtsgremiums lassen Sie zu, dass die Ausschüsse über das Ersuchen von {authority} ({reference}) entscheiden."
            )
        }
    }
}

/// Formats the prompt for a panel's refusal, from the authority, its reference and the reason.
pub(crate) fn panel_refuses(
    language: Language,
    authority: &str,
    reference: &str,
    reason: &str,
) -> String {
    match language {
        Language::English => {
            format!(
                "As a member of the rights panel, you refuse the request from {authority} ({reference}). Your reason: {reason}."
            )
        }
        Language::French => {
            format!(
                "En tant que membre du collège des droits fondamentaux, vous refusez la demande {reference} ({authority}). Votre motif : {reason}."
            )
        }
        Language::German => {
            format!(
                "Als Mitglied des Grundrechtsgremiums lehnen Sie das Ersuchen von {authority} ({reference}) ab. Ihr Grund: {reason}."
            )
        }
    }
}

pub(crate) fn call(language: Language, contact: &str) -> String {
    match language {
        Language::English => {
            format!(
                "Call {contact}. Never use a number from the order: whoever forges an order puts their own number in it."
            )
        }
        Language::French => {
            format!(
                "Appelez {contact}. N'utilisez jamais un numéro qui figure dans l'injonction : un faussaire y met le sien."
            )
        }
        Language::German => {
            format!(
                "Rufen Sie {contact} an. Wählen Sie nie eine Nummer aus der Anordnung: Wer eine Anordnung fälscht, schreibt die eigene hinein."
            )
        }
    }
}
