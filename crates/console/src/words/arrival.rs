//! The translated texts for an order's arrival: its original files, its deadline, and the form for
//! typing it in.

use bailiwick_answer::Language;

texts! {
    ArrivalWords, arrival_words:
    original: [
        "The original",
        "L'original",
        "Das Original",
    ],
    file: [
        "File",
        "Fichier",
        "Datei",
    ],
    withdrawal: [
        "This message is a withdrawal",
        "Ce message est un retrait",
        "Diese Nachricht ist eine Rücknahme",
    ],
    withdraws_order: [
        "The authority withdraws an earlier order. Confirm with the authority which one it means. Then open that request and record the withdrawal there, or release the preservation.",
        "L'autorité retire une injonction antérieure. Vérifiez auprès d'elle de laquelle il s'agit. Ouvrez ensuite cette demande pour y consigner le retrait, ou levez la conservation.",
        "Die Behörde nimmt eine frühere Anordnung zurück. Klären Sie mit ihr, welche gemeint ist. Öffnen Sie dann dieses Ersuchen und vermerken Sie dort die Rücknahme, oder heben Sie die Sicherung auf.",
    ],
    withdraws_tasks: [
        "The authority withdraws parts of an earlier order. Ask the authority whether anything remains. If not, open that request and record the withdrawal there, or release the preservation.",
        "L'autorité retire des parties d'une injonction antérieure. Demandez-lui s'il en reste quelque chose. Sinon, ouvrez cette demande pour y consigner le retrait, ou levez la conservation.",
        "Die Behörde nimmt Teile einer früheren Anordnung zurück. Fragen Sie nach, ob etwas bestehen bleibt. Falls nicht, öffnen Sie dieses Ersuchen und vermerken Sie dort die Rücknahme, oder heben Sie die Sicherung auf.",
    ],
    find_withdrawn: [
        "Find the request",
        "Rechercher la demande",
        "Ersuchen suchen",
    ],
    sender: [
        "From",
        "De",
        "Von",
    ],
    subject: [
        "Subject",
        "Objet",
        "Betreff",
    ],
    sent: [
        "Sent",
        "Envoyé le",
        "Gesendet",
    ],
    download: [
        "Download",
        "Télécharger",
        "Herunterladen",
    ],
    not_shown: [
        "Browsers cannot show this kind of file. Download it to read it.",
        "Les navigateurs ne peuvent pas afficher ce type de fichier. Téléchargez-le pour le lire.",
        "Browser können diese Art von Datei nicht anzeigen. Laden Sie sie zum Lesen herunter.",
    ],
    shortened: [
        "Only the beginning is shown. Download the file to read all of it.",
        "Seul le début est affiché. Téléchargez le fichier pour le lire en entier.",
        "Nur der Anfang wird angezeigt. Laden Sie die Datei herunter, um alles zu lesen.",
    ],
    not_kept: [
        "This file is missing, or is not the one that the order names. Do not approve an order that you cannot compare with its original.",
        "Ce fichier manque, ou n'est pas celui que désigne l'injonction. N'approuvez pas une injonction que vous ne pouvez pas comparer à son original.",
        "Diese Datei fehlt oder ist nicht die in der Anordnung genannte. Genehmigen Sie keine Anordnung, die Sie nicht mit dem Original vergleichen können.",
    ],
    arrived: [
        "Arrived",
        "Reçue le",
        "Eingegangen",
    ],
    arrived_at: [
        "When it arrived (UTC)",
        "Date de réception (UTC)",
        "Zeitpunkt des Eingangs (UTC)",
    ],
    arrived_hint: [
        "The legal deadline runs from then. If you leave this empty, the date of the e-mail counts, or the present moment.",
        "Le délai légal court à partir de cette date. Si vous ne l'indiquez pas, c'est la date du courriel qui compte, ou le moment présent.",
        "Ab dann läuft die gesetzliche Frist. Ohne Angabe gilt das Datum der E-Mail oder der jetzige Zeitpunkt.",
    ],
    due: [
        "Answer due",
        "Réponse attendue le",
        "Antwort fällig",
    ],
    to_enter: [
        "Enter the order",
        "Saisir l'injonction",
        "Anordnung eintragen",
    ],
    to_preserve: [
        "Preserve the records",
        "Conserver les données",
        "Daten sichern",
    ],
    aim: [
        "What does the authority ask for?",
        "Que demande l'autorité ?",
        "Was verlangt die Behörde?",
    ],
    disclose: [
        "To disclose records",
        "La communication de données",
        "Daten herauszugeben",
    ],
    preserve: [
        "To preserve records, without disclosing them",
        "La conservation de données, sans les communiquer",
        "Daten zu sichern, ohne sie herauszugeben",
    ],
    choose_authority: [
        "First choose the authority that sent it.",
        "Choisissez d'abord l'autorité qui l'a envoyée.",
        "Wählen Sie zuerst die Behörde, die sie geschickt hat.",
    ],
    authority_hint: [
        "An authority that is not listed must first be added to the register.",
        "Une autorité absente de la liste doit d'abord être inscrite au registre.",
        "Fehlt eine Behörde in der Liste, muss sie erst ins Register aufgenommen werden.",
    ],
    other_officer: [
        "Somebody who is not in the register",
        "Une personne qui ne figure pas au registre",
        "Eine Person, die nicht im Register steht",
    ],
    legal_basis_hint: [
        "Type it as the order cites it. If the policy spells the same law differently, its spelling is added in brackets.",
        "Saisissez-la telle que l'injonction la cite. Si les règles désignent le même texte autrement, leur libellé est ajouté entre crochets.",
        "Geben Sie sie so ein, wie die Anordnung sie nennt. Nennen die Regeln dasselbe Gesetz anders, wird ihre Schreibweise in Klammern ergänzt.",
    ],
    other_offence: [
        "Another offence",
        "Une autre infraction",
        "Eine andere Straftat",
    ],
    offence_hint: [
        "The policy has special rules for the offences in this list.",
        "Les règles traitent à part les infractions de cette liste.",
        "Für die Straftaten in dieser Liste gelten besondere Regeln.",
    ],
    optional: [
        "Only if the order says so.",
        "Seulement si l'injonction l'indique.",
        "Nur wenn die Anordnung das angibt.",
    ],
    period: ["Period", "Période", "Zeitraum"],
    current_number: [
        "None: the order asks for the current phone number.",
        "Aucune : l'injonction demande le numéro de téléphone actuel.",
        "Keiner: Die Anordnung verlangt die aktuelle Telefonnummer.",
    ],
    period_hint: [
        "Leave this empty if the order asks only for the current phone number.",
        "Laissez ce champ vide si l'injonction ne demande que le numéro de téléphone actuel.",
        "Lassen Sie das leer, wenn nur die aktuelle Telefonnummer verlangt wird.",
    ],
    gag: [
        "Secret until (UTC)",
        "Confidentielle jusqu'au (UTC)",
        "Geheim bis (UTC)",
    ],
    correct: [
        "Correct what was typed",
        "Corriger la saisie",
        "Eingaben berichtigen",
    ],
    sealed: [
        "The original has the authority's seal, and nothing is missing.",
        "L'original porte le cachet de l'autorité, et rien ne manque.",
        "Das Original trägt das Siegel der Behörde, und nichts fehlt.",
    ],
    by_call: [
        "Nothing is missing. After you enter it, you sign that it says what the original says, and a colleague calls the authority back.",
        "Rien ne manque. Après la saisie, vous attestez par votre signature qu'elle est conforme à l'original, puis une autre personne rappelle l'autorité.",
        "Nichts fehlt. Nach dem Eintragen bestätigen Sie mit Ihrer Unterschrift, dass die Abschrift dem Original entspricht, und eine zweite Person ruft die Behörde zurück.",
    ],
    emergency: [
        "An emergency needs its officer's signature. Call the authority now, at the contact in the register, and ask for the signed order.",
        "Une urgence exige la signature de son auteur. Appelez l'autorité maintenant, au contact inscrit au registre, et demandez l'injonction signée.",
        "Ein Notfall braucht die Unterschrift der zuständigen Person. Rufen Sie die Behörde jetzt unter dem Kontakt im Register an, und bitten Sie um die unterschriebene Anordnung.",
    ],
    would_fail: [
        "This order would not pass as it is",
        "Cette injonction ne serait pas acceptée en l'état",
        "Diese Anordnung würde so nicht angenommen",
    ],
    would_fail_hint: [
        "Check what was typed, or ask for less than the order does. If you enter it unchanged, the refusal is recorded, and you can write to the authority.",
        "Vérifiez la saisie, ou demandez moins que l'injonction. Si vous la saisissez telle quelle, le refus est enregistré et vous pouvez écrire à l'autorité.",
        "Prüfen Sie die Eingaben, oder verlangen Sie weniger als die Anordnung. Tragen Sie sie unverändert ein, wird die Ablehnung vermerkt, und Sie können der Behörde schreiben.",
    ],
    preservation_ready: [
        "These records can be preserved",
        "Ces données peuvent être conservées",
        "Diese Daten können gesichert werden",
    ],
    preservation_hint: [
        "Nothing is disclosed. The records are kept from deletion once reviewers have agreed.",
        "Rien n'est communiqué. Les données sont protégées de l'effacement dès que les comités ont donné leur accord.",
        "Es wird nichts herausgegeben. Die Daten sind vor dem Löschen geschützt, sobald die Ausschüsse zugestimmt haben.",
    ],
    preserved: [
        "The preservation has been entered",
        "La conservation a été saisie",
        "Die Sicherung wurde eingetragen",
    ],
    not_preserved: [
        "The preservation has not been entered everywhere",
        "La conservation n'a pas été saisie partout",
        "Die Sicherung wurde nicht überall eingetragen",
    ],
    preserved_before: [
        "It was entered here before.",
        "Elle a déjà été saisie ici.",
        "Sie wurde hier schon eingetragen.",
    ],
    to_agree: [
        "Nothing is preserved until a reviewer agrees. The reviewers see the hold on their first page.",
        "Rien n'est conservé avant l'accord d'un membre d'un comité. Les membres voient la conservation sur leur page d'accueil.",
        "Gesichert wird erst, wenn ein Ausschussmitglied zustimmt. Die Mitglieder sehen die Sicherung auf ihrer Startseite.",
    ],
    nothing_to_keep: [
        "There are no records to preserve here.",
        "Il n'y a pas de données à conserver ici.",
        "Hier gibt es keine Daten zu sichern.",
    ],
    close: [
        "Close without a request",
        "Classer sans demande",
        "Ohne Ersuchen schließen",
    ],
    close_hint: [
        "Do this if the files are not an order, or if you have answered in another way. To open the case again, drop the same files.",
        "Faites-le si ces fichiers ne sont pas une injonction, ou si vous avez répondu autrement. Pour rouvrir le dossier, déposez les mêmes fichiers.",
        "Tun Sie das, wenn die Dateien keine Anordnung sind oder Sie anders geantwortet haben. Um den Vorgang wieder zu öffnen, legen Sie dieselben Dateien ab.",
    ],
}
