//! The translated texts for the page about the notice to a case's users.

use bailiwick_api::desk::NoticeStage;

use crate::words::Text;

pub(crate) const TELL: Text = [
    "Tell the user",
    "Informer l'utilisateur",
    "Nutzer unterrichten",
];
pub(crate) const CHASE: Text = [
    "Ask why the notice has not been delivered",
    "Demander pourquoi l'avis n'a pas été remis",
    "Klären, warum die Mitteilung nicht zugestellt wurde",
];
pub(crate) const SETTLE: Text = [
    "Settle the notice",
    "Clore l'information de l'utilisateur",
    "Unterrichtung abschließen",
];
pub(crate) const SETTLE_HINT: Text = [
    "Once the users have been told, here or in another way, sign the statement about that on the page of each request. This ends the task, and the case's files are then deleted after the usual time.",
    "Une fois les utilisateurs informés, ici ou par un autre moyen, signez la déclaration correspondante sur la page de chaque demande. La tâche prend alors fin, et les fichiers du dossier sont supprimés après le délai habituel.",
    "Sobald die Nutzer hier oder auf anderem Weg unterrichtet sind, unterschreiben Sie die Erklärung dazu auf der Seite jedes Ersuchens. Damit endet die Aufgabe, und die Dateien des Vorgangs werden nach der üblichen Frist gelöscht.",
];
pub(crate) const LOST: Text = ["Lost request", "Demande perdue", "Verlorenes Ersuchen"];
pub(crate) const LOST_HINT: Text = [
    "A request of this case was lost when a backup was restored, so no statement can be signed for it. Once its users have been told, settle the notice here.",
    "Une demande de ce dossier a été perdue lors de la restauration d'une sauvegarde, et aucune déclaration ne peut être signée à son sujet. Une fois ses utilisateurs informés, clôturez l'information ici.",
    "Ein Ersuchen dieses Vorgangs ging beim Einspielen einer Sicherung verloren, daher lässt sich keine Erklärung dazu unterschreiben. Schließen Sie die Unterrichtung hier ab, sobald seine Nutzer unterrichtet sind.",
];
pub(crate) const TOLD: Text = [
    "The users have been told.",
    "Les utilisateurs ont été informés.",
    "Die Nutzer wurden unterrichtet.",
];
pub(crate) const TOLD_ERROR: Text = [
    "Confirm that the users have been told.",
    "Confirmez que les utilisateurs ont été informés.",
    "Bestätigen Sie, dass die Nutzer unterrichtet wurden.",
];
pub(crate) const CONFIRMED_BY: Text = ["Confirmed by", "Confirmé par", "Bestätigt von"];
pub(crate) const CONFIRMED_AT: Text = ["Confirmed on", "Confirmé le", "Bestätigt am"];
pub(crate) const WAITING: Text = [
    "Notices not yet delivered",
    "Avis pas encore remis",
    "Noch nicht zugestellte Mitteilungen",
];
pub(crate) const DELIVERED: Text = [
    "Notices delivered",
    "Avis remis",
    "Zugestellte Mitteilungen",
];
pub(crate) const UNDELIVERABLE: Text = [
    "Notices that could not be delivered",
    "Avis impossibles à remettre",
    "Unzustellbare Mitteilungen",
];
pub(crate) const SKIPPED: Text = [
    "Users whose account is unknown",
    "Utilisateurs dont le compte est inconnu",
    "Nutzer mit unbekanntem Konto",
];
pub(crate) const KEPT_UNTIL: Text = [
    "Files are kept until",
    "Fichiers conservés jusqu'au",
    "Dateien aufbewahrt bis",
];
pub(crate) const STOPPED: Text = [
    "A confirmed notice has been stopped. Your service may already have fetched it, so ask its operators at once not to deliver it.",
    "Un avis confirmé a été arrêté. Votre service l'a peut-être déjà récupéré : demandez immédiatement à ses exploitants de ne pas le remettre.",
    "Eine bestätigte Mitteilung wurde angehalten. Ihr Dienst hat sie vielleicht schon abgeholt. Bitten Sie dessen Betreiber sofort, sie nicht zuzustellen.",
];
pub(crate) const MESSAGE: Text = [
    "What the user will read",
    "Ce que lira l'utilisateur",
    "Was der Nutzer lesen wird",
];
pub(crate) const MESSAGE_HINT: Text = [
    "Your service gets this text in English, French and German, and chooses the user's language. Each user's text names only the kinds of data that were approved for their account, whether or not it had such records.",
    "Votre service reçoit ce texte en anglais, en français et en allemand, et choisit la langue de l'utilisateur. Chaque texte ne cite que les types de données approuvés pour le compte concerné, que celui-ci en ait eu ou non.",
    "Ihr Dienst erhält diesen Text auf Englisch, Französisch und Deutsch und wählt die Sprache des Nutzers. Jeder Text nennt nur die Datenarten, die für das jeweilige Konto genehmigt wurden, auch wenn es keine solchen Daten hatte.",
];
pub(crate) const UNNAMED: Text = [
    "Users found by a search",
    "Utilisateurs trouvés par une recherche",
    "Durch eine Suche gefundene Nutzer",
];
pub(crate) const SUBJECT: Text = ["Subject", "Objet", "Betreff"];
pub(crate) const TEXT: Text = ["Message", "Texte", "Nachricht"];
pub(crate) const LIST_HINT: Text = [
    "The desk knows the users found by a search only under pseudonyms. Add an export of your service's accounts, with one on each line or as a CSV file with a column “account”. The list is not stored.",
    "Le bureau ne connaît les utilisateurs trouvés par une recherche que sous un pseudonyme. Ajoutez un export des comptes de votre service, à raison d'un par ligne ou en CSV avec une colonne « account ». La liste n'est pas conservée.",
    "Die Stelle kennt durch eine Suche gefundene Nutzer nur unter Pseudonymen. Fügen Sie einen Export der Konten Ihres Dienstes hinzu, eines pro Zeile oder als CSV-Datei mit einer Spalte „account“. Die Liste wird nicht gespeichert.",
];
pub(crate) const ANYWAY: Text = [
    "Tell the other users anyway",
    "Informer quand même les autres utilisateurs",
    "Die übrigen Nutzer trotzdem unterrichten",
];
pub(crate) const MISSING: Text = [
    "Choose a list that has every user's account. Nothing was confirmed.",
    "Choisissez une liste qui contient le compte de chaque utilisateur. Rien n'a été confirmé.",
    "Wählen Sie eine Liste mit den Konten aller Nutzer. Es wurde nichts bestätigt.",
];
pub(crate) const UNREADABLE: Text = [
    "Choose a text file, or a CSV file with a column “account”. This file could not be read, and nothing was confirmed.",
    "Choisissez un fichier texte, ou un fichier CSV avec une colonne « account ». Ce fichier est illisible, et rien n'a été confirmé.",
    "Wählen Sie eine Textdatei oder eine CSV-Datei mit einer Spalte „account“. Diese Datei war nicht lesbar, und es wurde nichts bestätigt.",
];
pub(crate) const CHECK: Text = [
    "A delivered notice cannot be taken back",
    "Un avis remis ne peut pas être retiré",
    "Eine zugestellte Mitteilung lässt sich nicht zurückholen",
];
pub(crate) const CHECKED: Text = [
    "I have checked that no order, extension or law forbids telling these users",
    "J'ai vérifié qu'aucune injonction, prolongation ou loi n'interdit d'informer ces utilisateurs",
    "Ich habe geprüft, dass keine Anordnung, Verlängerung oder Vorschrift verbietet, diese Nutzer zu unterrichten",
];
pub(crate) const CHECK_ERROR: Text = [
    "Confirm that nothing forbids telling the users",
    "Confirmez que rien n'interdit d'informer les utilisateurs",
    "Bestätigen Sie, dass nichts die Unterrichtung verbietet",
];
pub(crate) const CONFIRM: Text = [
    "Confirm the notice",
    "Confirmer l'avis",
    "Mitteilung bestätigen",
];
pub(crate) const EXTEND: Text = [
    "Extend the secrecy",
    "Prolonger le secret",
    "Geheimhaltung verlängern",
];
pub(crate) const EXTEND_HINT: Text = [
    "Record it here if the authority orders secrecy for longer. Notices that have not been delivered are stopped, and have to be confirmed again afterwards.",
    "Si l'autorité prolonge le secret, notez-le ici. Les avis qui n'ont pas été remis sont arrêtés, et devront ensuite être confirmés de nouveau.",
    "Tragen Sie hier ein, wenn die Behörde eine längere Geheimhaltung anordnet. Noch nicht zugestellte Mitteilungen werden angehalten und müssen danach neu bestätigt werden.",
];
pub(crate) const LAST_DAY: Text = [
    "Last day of secrecy",
    "Dernier jour du secret",
    "Letzter Tag der Geheimhaltung",
];
pub(crate) const LAST_DAY_HINT: Text = [
    "The order stays secret until this day has ended in every time zone.",
    "L'injonction reste secrète jusqu'à la fin de ce jour dans tous les fuseaux horaires.",
    "Die Anordnung bleibt geheim, bis dieser Tag in allen Zeitzonen vorbei ist.",
];
pub(crate) const LAST_DAY_ERROR: Text = [
    "Enter a day within the next ten years",
    "Saisissez un jour des dix prochaines années",
    "Geben Sie einen Tag innerhalb der nächsten zehn Jahre ein",
];
pub(crate) const BASIS: Text = ["Decision", "Décision", "Entscheidung"];
pub(crate) const BASIS_HINT: Text = [
    "The court, date and file number of the decision that extends the secrecy.",
    "La juridiction, la date et la référence de la décision qui prolonge le secret.",
    "Gericht, Datum und Aktenzeichen der Entscheidung, die die Geheimhaltung verlängert.",
];
pub(crate) const BASIS_ERROR: Text = [
    "Name the decision, in at most 1,024 bytes",
    "Indiquez la décision, en 1 024 octets au plus",
    "Nennen Sie die Entscheidung in höchstens 1.024 Bytes",
];
pub(crate) const RECORDED_BY: Text = ["Recorded by", "Noté par", "Eingetragen von"];
pub(crate) const CANCELLED_BY: Text = ["Cancelled by", "Annulé par", "Aufgehoben von"];
pub(crate) const CANCEL: Text = [
    "Cancel an extension",
    "Annuler une prolongation",
    "Verlängerung aufheben",
];
pub(crate) const CANCEL_HINT: Text = [
    "Do this only if a colleague recorded it in error, or the authority has lifted it. Record the correct extension first.",
    "Ne le faites que si elle a été notée par erreur ou si l'autorité l'a levée. Notez d'abord la prolongation correcte.",
    "Tun Sie das nur, wenn sie irrtümlich eingetragen oder von der Behörde aufgehoben wurde. Tragen Sie zuerst die richtige Verlängerung ein.",
];
pub(crate) const EXTENSION: Text = [
    "Extension until",
    "Prolongation jusqu'au",
    "Verlängerung bis",
];
pub(crate) const EXTENSION_ERROR: Text = [
    "Choose the extension to cancel",
    "Choisissez la prolongation à annuler",
    "Wählen Sie die Verlängerung, die Sie aufheben möchten",
];

/// Returns the colour, the name and the meaning of a stage.
pub(crate) fn stage(stage: NoticeStage) -> (&'static str, [Text; 2]) {
    match stage {
        NoticeStage::NotOwed => (
            "yes",
            [
                ["No notice", "Aucun avis", "Keine Mitteilung"],
                [
                    "No records were released to an authority.",
                    "Aucune donnée n'a été communiquée à une autorité.",
                    "Es wurden keine Datensätze an eine Behörde herausgegeben.",
                ],
            ],
        ),
        NoticeStage::ByAuthority => (
            "no",
            [
                [
                    "Do not tell the user",
                    "Ne pas informer l'utilisateur",
                    "Nutzer nicht unterrichten",
                ],
                [
                    "For this kind of order, that is the issuing authority's task.",
                    "Pour ce type d'injonction, cela incombe à l'autorité d'émission.",
                    "Bei dieser Art von Anordnung ist das Sache der anordnenden Behörde.",
                ],
            ],
        ),
        NoticeStage::Secret => (
            "no",
            [
                ["Still secret", "Encore secret", "Noch geheim"],
                [
                    "Nobody may tell the user. The task appears on the list when the secrecy has ended.",
                    "Personne ne peut informer l'utilisateur. La tâche apparaîtra dans la liste à la fin du secret.",
                    "Niemand darf den Nutzer unterrichten. Die Aufgabe erscheint auf der Liste, sobald die Geheimhaltung endet.",
                ],
            ],
        ),
        NoticeStage::Due => (
            "open",
            [
                ["To be confirmed", "À confirmer", "Zu bestätigen"],
                [
                    "The desk knows of no secrecy that still applies. The notice goes out only after you confirm it.",
                    "Le bureau ne connaît aucun secret encore en vigueur. L'avis ne part qu'après votre confirmation.",
                    "Der Stelle ist keine fortdauernde Geheimhaltung bekannt. Die Mitteilung geht erst hinaus, wenn Sie sie bestätigen.",
                ],
            ],
        ),
        NoticeStage::Confirmed => (
            "open",
            [
                ["Confirmed", "Confirmé", "Bestätigt"],
                [
                    "Your service can now fetch the notice and deliver it.",
                    "Votre service peut maintenant récupérer l'avis et le remettre.",
                    "Ihr Dienst kann die Mitteilung jetzt abholen und zustellen.",
                ],
            ],
        ),
        NoticeStage::Reported => (
            "open",
            [
                ["To be settled", "À clore", "Abzuschließen"],
                [
                    "No notice is waiting for your service any more.",
                    "Plus aucun avis n'attend votre service.",
                    "Auf Ihren Dienst wartet keine Mitteilung mehr.",
                ],
            ],
        ),
        NoticeStage::Settled => (
            "yes",
            [
                ["Settled", "Clos", "Abgeschlossen"],
                [
                    "A person has stated that the users have been told, or may be.",
                    "Une personne a déclaré que les utilisateurs ont été informés, ou peuvent l'être.",
                    "Eine Person hat erklärt, dass die Nutzer unterrichtet wurden oder werden dürfen.",
                ],
            ],
        ),
        _ => (
            "open",
            [
                ["In progress", "En cours", "In Bearbeitung"],
                [
                    "Nobody is told while a request of this order is still open.",
                    "Personne n'est informé tant qu'une demande de cette injonction est en cours.",
                    "Solange ein Ersuchen dieser Anordnung offen ist, wird niemand unterrichtet.",
                ],
            ],
        ),
    }
}
