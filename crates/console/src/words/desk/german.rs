//! The German texts of an intake desk's pages, which address the user formally (*Sie*).

use super::DeskWords;
use crate::words::english::counted;

pub(in crate::words) const GERMAN: DeskWords = DeskWords {
    parts: "Bereiche der Konsole",
    tasks: "Zu erledigen",
    panel: "Grundrechtsgremium",
    orders: "Anordnung eintragen",
    answers: "Antworten",

    task: "Was zu tun ist",
    contact: "Kontakt laut Register",
    no_tasks: "Es ist nichts zu erledigen.",
    no_panel: "Kein Vorgang wartet auf das Grundrechtsgremium.",
    panel_hint: "Jedes Mitglied öffnet das Ersuchen hier, liest die Anordnung und entscheidet. Wurde die Anordnung nicht in dieser Konsole eingetragen, zeigt ein Ausschussmitglied sie Ihnen.",
    more: "Diese Liste zeigt nur die dringendsten Aufgaben. Es gibt weitere.",
    going_on: "Laufende Ersuchen",
    counts: |tasks, overdue| {
        let tasks = counted(tasks as u32, "Aufgabe", "Aufgaben");
        match overdue {
            0 => format!("{tasks}."),
            _ => format!("{tasks}, davon {overdue} überfällig."),
        }
    },

    drop: "Legen Sie die Datei ab, die die Behörde geschickt hat, mit allen Anlagen.",
    drop_again: "Legen Sie die Anordnung zu diesem Ersuchen noch einmal ab, oder die berichtigte. Wählen Sie dann, was noch verlangt wird.",
    unreadable: "Diese Dateien enthalten keine Anordnung, die das Programm lesen kann",
    readable: "Es liest Nachrichten im Format ETSI TS 103 120 (XML oder JSON), Anordnungen, die mit diesem Programm unterschrieben wurden (JSON), und ausgefüllte Formulare (TOML oder JSON). Kam die Anordnung auf Papier oder als PDF, legen Sie den Scan oder das PDF ab und geben den Inhalt ein.",
    files: "Die Anordnung und ihre Anlagen",
    files_hint: "Eine E-Mail (.eml), ein PDF, ein Scan oder eine ETSI-Nachricht, zusammen bis 32 MB. Die Dateien werden als Vorgang aufbewahrt, und seine Frist läuft.",
    read: "Dateien lesen",

    other_file: "Eine andere Datei ablegen",
    an_order: "Eine Anordnung",
    ready: "Diese Anordnung kann eingetragen werden",
    ready_hint: "Sie ist unterschrieben, und es fehlt nichts.",
    not_ready: "Diese Anordnung kann noch nicht eingetragen werden",
    missing: |count| match count {
        1 => "1 Angabe fehlt: Ergänzen Sie sie.".to_owned(),
        _ => format!("{count} Angaben fehlen: Ergänzen Sie sie."),
    },
    unsigned: "Die Behörde hat sie nicht unterschrieben, und die Regeln lassen nichts von dem, was beiliegt, als Ersatz zu. Senden Sie sie zur Unterschrift zurück, und legen Sie dann die unterschriebene Datei hier ab.",
    other_files: "Sie nennt andere Dateien als die abgelegten. Legen Sie sie noch einmal mit allen Anlagen ab.",
    no_paper: "Legen Sie auch den Scan oder das PDF der Anordnung ab: Die Prüfsumme wird mit eingetragen.",
    other_case: "Sie hat ein anderes Aktenzeichen als das Ersuchen, das Sie ersetzen.",
    no_policy: |code| format!("Sie kommt aus {code}. Dafür hat diese Stelle keine Regeln."),

    said: "Was darin steht",
    asked_data: "Verlangt",
    found: "Was gefunden würde",
    remarks: "Prüfen Sie das, bevor Sie weitermachen",
    untried: "Es wurde noch keine Regel geprüft: Es fehlen zu viele Angaben.",
    no_objection: |code| {
        format!("Nach der Anordnung selbst zu urteilen, steht keine Regel von {code} entgegen.")
    },
    objections: |code| format!("Nach den Regeln von {code} wäre sie so nicht zulässig:"),
    would_refuse: "Würde abgelehnt",
    would_ask: "Ein Mensch entscheidet",
    found_in: |codes| format!("Es gibt Datensätze in {codes}."),
    none_in: |codes| format!("Es gibt keine Datensätze in {codes}."),
    unknown_in: |codes| format!("Keine Antwort von {codes}: Auch dort kann es Datensätze geben."),
    not_looked: "Noch nicht nachgesehen: Das geschieht, sobald die Anordnung eingetragen werden kann.",

    next: "Was als Nächstes zu tun ist",
    fill_in: "Fehlendes ergänzen",
    fill_in_hint: "Prüfen Sie auch, was aus der Datei übernommen wurde.",
    check: "Noch einmal prüfen",
    to_sign: "Anordnung unterschreiben lassen",
    to_sign_hint: "Die zuständige Person der Behörde unterschreibt diese Datei auf ihrem eigenen Gerät und schickt sie zurück:",
    take_order: "Anordnung zum Unterschreiben herunterladen",

    enter: "Anordnung eintragen",
    enter_hint: "Über ein Ersuchen, das Sie selbst eingetragen haben, können Sie nicht entscheiden.",
    search: "Zuerst die Person suchen",
    search_hint: "Die Anordnung nennt jemanden mit einer Telefonnummer oder IP-Adresse. Beide Ausschüsse entscheiden, ob Sie feststellen dürfen, wem sie gehört. Danach führt Sie die Seite des Ersuchens weiter zur Anordnung.",
    people_found: |subject, code, count| match count {
        0 => format!("{subject} ({code}): Niemand wurde gefunden."),
        1 => format!("{subject} ({code}): 1 Konto wurde gefunden."),
        _ => format!("{subject} ({code}): {count} Konten wurden gefunden."),
    },
    nobody_found: "Die Suche hat niemanden gefunden. Dieser Befehl erstellt das Schreiben an die Behörde und nennt darin die Daten, die nicht durchsucht werden konnten:",
    meant: "Wen meint die Anordnung?",
    meant_hint: |subject| {
        format!(
            "Mehrere Konten haben {subject} verwendet. Wissen Sie nicht, welches gemeint ist, fragen Sie die Behörde nach der genauen Uhrzeit."
        )
    },
    records_from: |count, first, last| match count {
        1 => format!("1 Datensatz, {first}"),
        _ => format!("{count} Datensätze, {first} – {last}"),
    },
    place: "In welchen Staaten",
    place_hint: "In jedem wird ein Ersuchen eingetragen und gesondert entschieden.",
    recipient: "Wer die Datensätze erhält",
    recipient_hint: "Nur der Schlüssel dieses Empfängers öffnet sie.",
    searcher: "Wer die Suche ausführt",
    searcher_hint: "Nur der Schlüssel dieses Empfängers zeigt, wer gefunden wurde.",
    dual: "Wo ist das Verhalten außerdem strafbar?",
    conflict: "Verbietet das Recht eines anderen Staates die Herausgabe?",
    protected: "Ist die Person besonders geschützt?",
    unchecked_hint: "Lassen Sie das offen, gilt es als nicht geprüft, und die Anordnung kommt als unvollständig zurück.",
    less: "Weniger verlangen als die Anordnung",
    less_hint: "Entfernen Sie, was nicht erforderlich ist.",
    cap: "Höchstzahl der Datensätze",
    cap_hint: "Werden mehr gefunden, wird die Anordnung nicht eingetragen.",

    entered: "Die Anordnung ist eingetragen",
    entered_again: "Diese Anordnung war schon eingetragen",
    search_entered: "Die Suche ist eingetragen",
    search_entered_again: "Diese Suche war schon eingetragen",
    not_entered: "Hier wurde sie nicht eingetragen.",
    entered_before: |person| {
        format!("{person} hat sie schon eingetragen: Es ist dasselbe Ersuchen.")
    },
    entered_yourself: "Sie haben sie schon eingetragen: Es ist dasselbe Ersuchen.",
    asked_elsewhere: |count| match count {
        1 => "1 Ersuchen an anderer Stelle betrifft dieselben Konten oder dieselbe Anordnung."
            .to_owned(),
        _ => format!(
            "{count} Ersuchen an anderer Stelle betreffen dieselben Konten oder dieselbe Anordnung."
        ),
    },
    see_request: "Ersuchen ansehen",
    back_to_order: "Zurück zur Anordnung",

    nothing_to_do: "Für Sie ist nichts zu tun.",
    findings: "Offene Fragen beantworten",
    findings_hint: "Für die Prüfung fehlt eine Antwort, die beim Eintragen offen geblieben ist. Wurde hier eingetragen, wählen Sie „Weniger verlangen oder berichtigen“, legen Sie die Anordnung noch einmal ab und antworten Sie. Wurde mit einem Befehl eingetragen, führen Sie ihn noch einmal mit --findings aus.",
    by_file: "Mit Ihrem Passkey können Sie das nicht unterschreiben. Wer die passende Schlüsseldatei hat, kann es auf dem eigenen Gerät tun:",
    by_file_yet: "Mit Passkeys kann man das erst unterschreiben, wenn alle Server aktualisiert sind. Unterschreiben Sie bis dahin mit einer Schlüsseldatei auf dem eigenen Gerät:",
    called: "Angerufener Kontakt",
    validation: "Die Datei der bestätigenden Behörde",
    state: "Festhalten, was geschehen ist",
    sign_statement: "Erklärung unterschreiben",
    you_state: |authority, reference, fact| {
        format!("Sie erklären zum Ersuchen von {authority} ({reference}): „{fact}.“")
    },
    ends: "Danach wird zu diesem Ersuchen nichts mehr herausgegeben.",
    unread: "Kein Ausschussmitglied hat diese Anordnung gelesen. Sehen Sie in der Anordnung selbst nach, ob sie nicht mehr geheim ist: Nach Ihrer Unterschrift kann jeder davon erfahren.",
    look_again: "In den ersten Minuten nach Ihrer Unterschrift wird nichts herausgegeben. Bitten Sie in dieser Zeit ein Ausschussmitglied, auf einem anderen Gerät nachzusehen: Seine Seite zu diesem Ersuchen zeigt, was unterschrieben wurde. Wollten Sie das nicht unterschreiben, ziehen Sie das Ersuchen zurück.",
    stated: "Ihre Erklärung steht im Protokoll",
    stated_hint: "Diese Seite zeigt, was daraus folgt.",
    clear: "Weitere Bearbeitung zulassen",
    panel_clears: |authority, reference| {
        format!(
            "Als Mitglied des Grundrechtsgremiums lassen Sie zu, dass die Ausschüsse über das Ersuchen von {authority} ({reference}) entscheiden."
        )
    },
    panel_refuses: |authority, reference, reason| {
        format!(
            "Als Mitglied des Grundrechtsgremiums lehnen Sie das Ersuchen von {authority} ({reference}) ab. Ihr Grund: {reason}."
        )
    },
    panel_final: "Sie können nur einmal entscheiden: Diese Entscheidung lässt sich nicht ändern.",
    acts: "Was Sie tun können",
    call: |contact| {
        format!(
            "Rufen Sie {contact} an. Wählen Sie nie eine Nummer aus der Anordnung: Wer eine Anordnung fälscht, schreibt die eigene hinein."
        )
    },
    answer: "Antwort holen",
    answer_order: "Weitere Dateien (selten nötig)",
    answer_hint: "Die Datensätze lassen sich nur einmal öffnen. Fügen Sie das Zertifikat der Behörde hinzu, wenn sie es nach der Anordnung geschickt hat.",
    open_answer: "Datensätze öffnen",
    find: "Feststellen, wem es gehört",
    find_hint: "Wer den Schlüssel des Empfängers hat, führt diesen Befehl aus und gibt Ihnen die Datei, die dabei entsteht. Legen Sie diese Datei hier zusammen mit der Anordnung ab: Dann können Sie die Anordnung zu der gefundenen Person eintragen.",
    found_hint: "Die Suche ist erfolgt. Wer den Schlüssel des Empfängers hat, gibt Ihnen die Datei mit dem Ergebnis. Legen Sie diese Datei hier zusammen mit der Anordnung ab: Dann können Sie die Anordnung zu der gefundenen Person eintragen.",
    by_recipient: "Auf dem Gerät des Empfängers:",
    found_files: "Die Datei aus der Suche, und die Anordnung mit allen Anlagen",
    letter: "An die Behörde schreiben",
    letter_kind: "Art des Schreibens",
    plain_letter: "Ein Brief",
    annex: "Das europäische Formular (Anhang III)",
    own_language: "Die Sprache der Behörde",
    write: "Schreiben erstellen",
    letter_text: "Text des Schreibens",
    letter_edit_hint: "Berichtigen Sie den Text bei Bedarf, und füllen Sie Lücken (______) aus. Eine Zeile aus === macht die Zeile darüber zur Überschrift, und [x] ist ein angekreuztes Kästchen. Ihre Änderungen werden hier nicht gespeichert. Bewahren Sie deshalb das PDF auf.",
    download_pdf: "Als PDF herunterladen",
    unprintable: "Das PDF kann diese Zeichen nicht darstellen. Entfernen Sie sie, oder laden Sie es erneut herunter, um stattdessen ihre Codes zu drucken:",
    sent_hint: "Der Fall bleibt mit seiner Frist unter „Zu erledigen“, bis Sie vermerken, dass die Antwort oder die Ablehnung an die Behörde versandt wurde.",
    answer_due: "Der Behörde zu antworten bis",
    send_answer: "Antwort versenden",
    send_answer_hint: "Laden Sie sie unter „Antworten“ herunter, senden Sie sie an die Behörde, und vermerken Sie sie dann als versandt.",
    sent: "Als versandt vermerken",
    enter_again: "Anordnung noch einmal eintragen",
    enter_again_hint: "Die Ausschussmitglieder beanstanden, wie dieses Ersuchen eingetragen wurde, und nicht die Anordnung: Der Behörde ist nichts mitzuteilen. Berichtigen Sie, was sie beanstanden, und legen Sie die Anordnung noch einmal ab.",
    done: "Als erledigt vermerken",
    replace: "Weniger verlangen oder berichtigen",
    replace_hint: "Ein neues Ersuchen tritt an die Stelle dieses Ersuchens, und alle entscheiden neu.",
    withdraw: "Ersuchen zurückziehen",
    withdraw_reason: "Grund",
    withdraw_hint: "Er steht im Protokoll: Nennen Sie keine Namen.",
    back_to_request: "Zurück zum Ersuchen",

    no_answers: "Derzeit gibt es hier keine Antworten. Um eine zu erhalten, öffnen Sie die Datensätze eines Ersuchens: Unter „Zu erledigen“ steht, welche bereitliegen.",
    encrypted_to: "Verschlüsselt für das Zertifikat der Behörde:",
    has_escapes: "Das PDF kann einige Zeichen nicht darstellen und nennt stattdessen ihre Unicode-Codepunkte.",
    answers_hint: "Jede enthält die Datensätze, einen Brief und eine Liste ihrer Dateien.",
    made_at: "Erstellt",
    kept_until: "Aufbewahrt bis",
    file: "Datei",
};
