//! The German texts of the console's pages, which address the user formally (*Sie*).

use super::english::counted;
use super::{
    CaseWords, DecideWords, EnrolWords, PasskeyWords, QueueWords, SecondLookWords, ShellWords,
    SignInWords, Words,
};

fn records_of(addresses: u32, phones: u32) -> String {
    let addresses = (addresses > 0).then(|| counted(addresses, "IP-Adresse", "IP-Adressen"));
    let phones = (phones > 0).then(|| counted(phones, "Telefonnummer", "Telefonnummern"));
    match (addresses, phones) {
        (Some(addresses), Some(phones)) => format!("{addresses} und {phones}"),
        (Some(one), None) | (None, Some(one)) => one,
        (None, None) => "keine".to_owned(),
    }
}

pub(super) static GERMAN: Words = Words {
    shell: ShellWords {
        skip: "Zum Inhalt springen",
        signed_in: "Angemeldet als",
        sign_out: "Abmelden",
        languages: "Sprache",
        printed: |person, at| format!("Ausgedruckt für {person}. Stand: {at}."),
        send_again: "Noch einmal senden",
        home: "Zurück zur Startseite",
    },
    queue: QueueWords {
        title: "Vorgänge, über die Sie entscheiden",
        title_all: "Alle offenen Vorgänge",
        next: "Als Nächstes",
        open: "Vorgang öffnen",
        emergency: "Notfall",
        mine: "Zu entscheiden",
        all: "Offene Vorgänge",
        due: "Frist",
        case: "Behörde und Aktenzeichen",
        wanted: "Verlangte Daten",
        found: "Gefunden",
        more: "Weitere Vorgänge",
        none: "Es gibt keine offenen Vorgänge.",
        none_own: "Kein Vorgang wartet auf Sie.",
        missing: |codes| {
            format!("Derzeit keine Antwort von {codes}: Vorgänge von dort fehlen in dieser Liste.")
        },
        counts: |open, overdue| {
            let open = counted(open, "offener Vorgang", "offene Vorgänge");
            match overdue {
                0 => format!("{open}."),
                _ => format!("{open}, davon {overdue} überfällig."),
            }
        },
        records: |count| counted(count, "Datensatz", "Datensätze"),
    },
    case: CaseWords {
        title: "Vorgang",
        back: "Zurück zur Liste",
        due: "Zu entscheiden bis",
        logged: "Ihre Entscheidung ist protokolliert",
        logged_hint: "In diesem Vorgang haben Sie nichts weiter zu entscheiden.",
        taken_back: "Ihre Entscheidung ist zurückgenommen",
        taken_back_hint: "Sie zählt nicht mehr.",
        other_order: "Die Anordnung passt nicht zu diesem Vorgang",
        order_fault: "Die Anordnung kann derzeit nicht angezeigt werden",

        who: "Wer Auskunft verlangt, und nach welchem Gesetz",
        authority: "Behörde",
        reference: "Aktenzeichen",
        legal_basis: "Rechtsgrundlage",
        instrument: "Art der Anordnung",
        officer: "Unterzeichnet von",
        signature: "Unterschrift",
        unsigned: "Keine: Die Anordnung kam ohne Unterschrift",
        issued_by: "Erlassen von",
        validated_by: "Bestätigt von",
        issued_at: "Erlassen am",
        valid_until: "Gültig bis",

        whom: "Um wen es geht",
        accounts: "Konten",
        numbers: "Telefonnummern und IP-Adressen",
        not_shown: "Nicht angezeigt",
        part: "Rolle im Verfahren",

        what_for: "Worum es geht",
        purpose: "Zweck",
        offence: "Straftat",
        offence_of: |conduct, code, years| {
            let years = counted(years, "Jahr", "Jahre");
            format!("{conduct} ({code}, bis zu {years} Freiheitsstrafe)")
        },
        case_type: "Art des Falls",
        urgency: "Dringlichkeit",
        threat: "Gefahr für das Leben",
        secret: "Geheim zu halten bis",
        secret_hint: "Vorher darf niemand die betroffene Person unterrichten.",

        which: "Betroffene Datensätze",
        found: "Anzahl",
        records_of,
        recipient: "Empfänger",
        from: "Beginn des Zeitraums",
        to: "Ende des Zeitraums",
        days: "Datensätze nach Tagen (UTC)",
        day: "Tag",
        records: "Datensätze",

        rules: "Ergebnis der Regelprüfung",
        unchecked: "Es wurde keine Regel geprüft: Es gibt keine lesbare Anordnung.",
        policy_of: |code| format!("Geltende Regeln: {code}"),
        met: |count| match count {
            1 => "1 Regel ohne Beanstandung".to_owned(),
            _ => format!("{count} Regeln ohne Beanstandung"),
        },

        needed: |committee, more| {
            let more = counted(
                more.into(),
                "weitere Genehmigung erforderlich",
                "weitere Genehmigungen erforderlich",
            );
            format!("{committee}: {more}.")
        },
        approved: "genehmigt",
        refused: |reason| format!("abgelehnt: {reason}"),
        panel_seat: |seat| format!("Grundrechtsgremium, Sitz {seat}"),

        earlier: "Frühere Ersuchen",
        first: "Zu diesen Konten hat noch niemand Auskunft verlangt.",
        order: "Die Anordnung im Wortlaut der Behörde",
        files: "Beigefügte Dateien (SHA-256):",

        checklist: "Prüfliste",
        checklist_hint: "Für eine Genehmigung muss jede Antwort Ja lauten. Antworten Sie mit Ja, wenn eine Frage nicht einschlägig ist. Ihre Antworten werden laufend gespeichert.",
        skip_answers: "Ablehnen können Sie auch ohne Antworten: direkt zur Entscheidung.",
        questions: [
            "Ist die Anordnung echt?",
            "Ist die Behörde dafür zuständig?",
            "Deckt die Rechtsgrundlage das Verlangte wirklich ab?",
            "Ist die Anordnung so, wie sie vorliegt, erforderlich und verhältnismäßig?",
            "Ist ein Verhalten beschrieben und nicht nur ein Tatbestand genannt?",
            "Geht es um etwas anderes als eine geschützte Meinungsäußerung?",
            "Ist der Fall frei von Verfolgung wegen Politik, Religion, ethnischer Herkunft, sexueller Orientierung oder Asyl?",
            "Wahrt die Anordnung Berufsgeheimnisse, etwa von Anwaltschaft oder Presse?",
            "Ist die Person vor Folter, Todesstrafe und einem unfairen Verfahren sicher?",
            "Ist die Herausgabe mit dem Recht von Drittstaaten vereinbar?",
            "Ist eine etwaige Geheimhaltung gegenüber der Person rechtmäßig und befristet?",
            "Ist dies die am wenigsten eingreifende Datenart, die ausreicht?",
            "Sind andere Personen so wenig wie möglich betroffen?",
            "Sind die früheren Ersuchen dieser Behörde frei von einem Muster des Missbrauchs?",
        ],
        kept: "Ihre Antworten sind gespeichert.",
        lost: "Ihre Antworten werden derzeit nicht gespeichert. Schließen Sie diese Seite nicht.",
        keep: "Antworten speichern",
        problem: "Es gibt ein Problem",
        unanswered: "Beantworten Sie diese Frage.",
        open_questions: |missing| {
            let missing = counted(missing as u32, "fehlt noch", "fehlen noch");
            format!("Für eine Genehmigung muss jede Frage beantwortet sein. {missing}.")
        },

        decision: "Ihre Entscheidung",
        approve: "Genehmigen",
        refuse: "Ablehnen",
        reason: "Ablehnungsgrund",
        choose: "Grund auswählen",
        choose_error: "Eine Ablehnung muss begründet werden.",
        refusal_final: "Eine Ablehnung, die den Vorgang beendet, lässt sich nicht zurücknehmen.",
        refusal_to_panel: "Eine Ablehnung geht zuerst an das Grundrechtsgremium. Beendet sie den Vorgang, lässt sie sich nicht zurücknehmen.",
        correction: "Muss die Anordnung berichtigt werden oder verlangt sie zu viel, wählen Sie einen der ersten beiden Gründe. Wer das Ersuchen eingetragen hat, kann dann ein berichtigtes oder engeres eintragen, und alle entscheiden neu.",
        counts_from: "Ihre Genehmigung zählt ab",
        counts_sooner: "Im Notfall bestätigen Sie sie mit Ihrer Schlüsseldatei („bailiwick review confirm“): Dann zählt sie sofort.",
        look_again: "Sehen Sie auf einem anderen Gerät, das Ihre Schlüsseldatei hat, noch einmal nach: Dort öffnet das Symbol von Bailiwick, oder „bailiwick review look“, eine Seite mit allem, was in Ihrem Namen unterschrieben wurde. Nehmen Sie dort zurück, was Sie nicht entschieden haben. Ohne ein solches Gerät bitten Sie die Person, die den Server Ihrer Organisation betreibt, für Sie nachzusehen.",
        take_back: "Meine Entscheidung zurücknehmen",
        answers: "Ihre Antworten",
        keep_answers: "Das Protokoll enthält nur ihre mit einem Zufallswert gebildete Prüfsumme. Haben Sie eine Anmerkung oder Begründung geschrieben, laden Sie sie jetzt herunter: Die Konsole bewahrt dann keine Kopie für eine Prüfung auf.",
        yes: "Ja",
        no: "Nein",
        add_note: "Anmerkung hinzufügen",
        contradicts: "Solange diese Antwort Nein lautet, können Sie nicht genehmigen.",
        contradicted: "Sie haben eine Frage mit Nein beantwortet. Lehnen Sie das Ersuchen ab, oder berichtigen Sie die Antwort.",
        objection: "Warum erheben Sie Einspruch?",
        objection_hint: "Nur bei einer Ablehnung nötig. Ihre Begründung und Ihre Antworten werden für das Grundrechtsgremium verschlüsselt. Die Sachbearbeitung und die Behörde können sie nicht lesen.",
        objection_error: "Schreiben Sie Ihre Begründung für das Grundrechtsgremium, in höchstens 4.000 Zeichen.",
        reason_unsent: "Ihr Einspruch ist protokolliert, aber seine Begründung wurde nicht übermittelt",
        reason_unsent_hint: "Laden Sie Ihre Antworten herunter, und geben Sie sie dem Grundrechtsgremium selbst. Informieren Sie die Person, die diese Konsole betreibt.",
        download_answers: "Antworten herunterladen",
        objections: "Einsprüche",
        no_written_reason: "Die schriftliche Begründung ist nicht eingegangen oder lässt sich hier nicht öffnen. Fragen Sie die Person danach.",
    },
    decide: DecideWords {
        title: "Entscheidung unterschreiben",
        approve: |asked| {
            let accounts = counted(asked.accounts as u32, "Konto", "Konten");
            format!(
                "Sie genehmigen die Herausgabe von {} zu {accounts}. Empfänger: {}. Ersuchende Behörde: {} ({}).",
                asked.records, asked.recipient, asked.authority, asked.reference
            )
        },
        approve_search: |asked| {
            format!(
                "Sie genehmigen, dass {} feststellt, wem die Telefonnummern und IP-Adressen im Ersuchen {} ({}) gehören. Es werden keine Datensätze herausgegeben.",
                asked.recipient, asked.reference, asked.authority
            )
        },
        refuse: |asked, reason| {
            let authority = asked.authority;
            let reference = asked.reference;
            format!("Sie lehnen das Ersuchen {reference} ({authority}) ab. Ihr Grund: {reason}.")
        },
        is_final: "Sie können eine Entscheidung zurücknehmen, bis die Datensätze freigegeben sind oder der Vorgang abgelehnt ist. Danach ist sie endgültig.",
        to_panel: "Zuerst entscheidet das Grundrechtsgremium, ob der Vorgang weiter bearbeitet wird.",
        others: |needed, left| {
            if left < needed {
                "Ihr Ausschuss kann den Vorgang dann nicht mehr genehmigen: Er wird sofort abgelehnt."
                .to_owned()
            } else {
                let more = counted(needed.into(), "Genehmigung", "Genehmigungen");
                let members = counted(left.into(), "Mitglied kann", "Mitglieder können");
                format!("Ihr Ausschuss braucht dann noch {more}. {members} eine erteilen.")
            }
        },
        take_back_title: "Entscheidung zurücknehmen",
        take_back: |authority, reference| {
            format!(
                "Sie nehmen Ihre Entscheidung über das Ersuchen {reference} ({authority}) zurück."
            )
        },
        taken_back: "Sie zählt dann nicht mehr. Um noch einmal dasselbe zu entscheiden, brauchen Sie Ihre Schlüsseldatei („bailiwick review“).",
        answers: "Ihre Antworten, deren Prüfsumme Sie unterschreiben",
        sign: "Mit Ihrem Passkey unterschreiben",
        rule: "Wird Ihr Sicherheitsschlüssel zu einem anderen Zeitpunkt verlangt, brechen Sie ab und rufen Sie uns an.",
        back: "Zurück zum Vorgang, ohne zu unterschreiben",
    },
    second_look: SecondLookWords {
        title: "In Ihrem Namen unterschrieben",
        lead: "Das sind Ihre Entscheidungen der letzten 30 Tage, wie sie im Protokoll stehen. Dieser Computer hat sie geprüft und dafür nicht die Seite gefragt, auf der Sie unterschrieben haben. Nehmen Sie zurück, was Sie nicht entschieden haben.",
        none: "Im Protokoll steht aus den letzten 30 Tagen keine Entscheidung von Ihnen.",
        not_shown: "Die Server zeigen nicht, worum es ging. Wenn Sie das überrascht, rufen Sie die Person an, die den Server Ihrer Organisation betreibt.",
        by_key_file: "Mit Ihrer Schlüsseldatei unterschrieben und endgültig",
        by_passkey: "Mit Ihrem Passkey unterschrieben",
        confirmed: "Mit Ihrem Passkey unterschrieben und bestätigt",
        confirm: "Meine Genehmigung bestätigen",
        confirm_hint: "Sie zählt dann sofort. Tun Sie das nur, wenn Sie genau das entschieden haben, was hier steht.",
        sent: "Unterschrieben und gesendet. Das Protokoll zeigt es gleich: Laden Sie diese Seite neu.",
    },
    desk: super::desk::german::GERMAN,
    sign_in: SignInWords {
        title: "Anmelden",
        hint: "Verwenden Sie den Passkey auf diesem Computer, mit Fingerabdruck, Gesicht oder PIN.",
        button: "Mit Ihrem Passkey anmelden",
        rule: "Ihr Sicherheitsschlüssel dient nur für Entscheidungen. Wird er hier verlangt, brechen Sie ab und rufen Sie uns an.",
        new: "Noch kein Passkey?",
        enrol: "Einladung einlösen",
    },
    enrol: EnrolWords {
        title: "Passkeys erstellen",
        begin: "Geben Sie den Code aus Ihrer Einladung ein. Danach erstellen Sie zwei Passkeys: einen zum Anmelden und einen, der Ihre Entscheidungen unterschreibt.",
        unknown_code: "Dieser Code ist nicht gültig. Er lässt sich nur einmal und nur 24 Stunden lang verwenden: Bitten Sie um einen neuen.",
        code: "Einladungscode",
        next: "Weiter",
        first: [
            "Schritt 1 von 4: Erstellen Sie den Passkey, mit dem Sie sich anmelden. Speichern Sie ihn auf diesem Computer.",
            "Schritt 2 von 4: Probieren Sie den Passkey aus, mit dem Sie sich anmelden.",
        ],
        second: [
            "Schritt 3 von 4: Erstellen Sie den Passkey, der Ihre Entscheidungen unterschreibt. Halten Sie Ihren Sicherheitsschlüssel bereit.",
            "Schritt 4 von 4: Probieren Sie den Passkey aus, der Ihre Entscheidungen unterschreibt.",
        ],
        begin_one: "Geben Sie den Code aus Ihrer Einladung ein. Danach erstellen Sie den Passkey, mit dem Sie sich anmelden.",
        only: [
            "Schritt 1 von 2: Erstellen Sie Ihren Passkey. Speichern Sie ihn auf diesem Computer.",
            "Schritt 2 von 2: Probieren Sie Ihren Passkey aus.",
        ],
        made_one: "Ihr Passkey ist erstellt. Sie können sich jetzt anmelden.",
        make: "Passkey erstellen",
        try_it: "Ausprobieren",
        made: "Ihre Passkeys sind erstellt. Der zweite zählt, sobald die Vertrauensdateien ihn nennen.",
        send: "Senden Sie diese Zeile an die Person, die die Vertrauensdatei Ihrer Organisation führt:",
        compare: "Sie führt die Zeile aus und ruft Sie an. Vergleichen Sie am Telefon diese Ziffern und Buchstaben:",
        wait: "Stimmen sie überein, wird Ihr Passkey eingetragen. Sie erfahren, ab wann er zählt.",
        sign_in: "Anmelden",
    },
    passkey: PasskeyWords {
        cancelled: "Es ist nichts geschehen: Sie haben abgebrochen, oder es hat zu lange gedauert. Versuchen Sie es noch einmal.",
        address: "Unter dieser Adresse funktionieren Passkeys nicht. Öffnen Sie die Konsole unter ihrer üblichen Adresse.",
        unable: "Dieser Browser unterstützt keine Passkeys. Verwenden Sie einen aktuellen.",
        failed: "Das hat nicht funktioniert. Versuchen Sie es noch einmal, oder rufen Sie uns an.",
        script: "In Ihrem Browser sind Skripte abgeschaltet. Passkeys brauchen sie.",
        development: "Mit dem Entwicklungs-Passkey unterschreiben",
    },
};
