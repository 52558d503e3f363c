### Die Texte der Seiten der Konsole.
### Die englische Datei erklärt, wo ein Text erscheint und welche Werte er enthält.

## accounts: The texts for the page that names the account behind a phone number or an IP address.

accounts-link = Konto zu einer Nummer oder Adresse ermitteln
accounts-title = Konto ermitteln
accounts-intro = Eine Suche findet eine Person nur unter einem Pseudonym. Damit die Antwort ihr Konto nennt, fügen Sie einen Export der Konten Ihres Dienstes hinzu. Die Liste wird einmal abgeglichen und nicht gespeichert. Die Datensätze lassen sich nur einmal öffnen, daher können Sie das Konto hier nicht nachtragen.
accounts-list = Liste der Konten
accounts-list-hint = Ein Konto pro Zeile oder eine CSV-Datei mit einer Spalte „Konto“ oder „account“. Bis 32 MB, oder 128 MB vor dem Komprimieren mit gzip.
accounts-no-list = Wählen Sie eine Liste der Konten
accounts-unreadable = Wählen Sie eine Text- oder CSV-Datei mit Konten, die als UTF-8 gespeichert ist und die Größengrenze einhält. Diese Datei war nicht lesbar, und nichts wurde geöffnet.
accounts-no-column = Geben Sie der Spalte mit den Konten die Überschrift „Konto“ oder „account“. In dieser Tabelle fehlt eine solche Spalte, deshalb wurde nichts geöffnet.
accounts-line = Erste fehlerhafte Zeile
accounts-missing = Wählen Sie eine andere Liste. In dieser fehlt ein Konto, deshalb wurde nichts geöffnet. Eine ältere Liste kann ein inzwischen gelöschtes Konto noch enthalten.
accounts-certificate = Zertifikat der Behörde
accounts-certificate-hint = Optional. Fügen Sie es hinzu, wenn die Behörde nach der Anordnung eines zum Verschlüsseln geschickt hat.
accounts-if-missing = Falls ein Konto nicht gefunden wird
accounts-anyway = Die Datensätze trotzdem öffnen. Die Antwort vermerkt dann, dass das Konto unbekannt ist.

## addresses: The facts about an order's IP addresses.

addresses-connections = Port und Zeit
addresses-matches = Ergebnis der Suche
addresses-counts = { $address }. Konten, die die Adresse benutzt haben: { $all }. Davon mit anderen Ports: { $other }.

## arrival: The texts for an order's arrival: its original files, its deadline, and the form for
## typing it in.

arrival-original = Das Original
arrival-file = Datei
arrival-withdrawal = Diese Nachricht ist eine Rücknahme
arrival-withdraws-order = Die Behörde nimmt eine frühere Anordnung zurück. Klären Sie mit ihr, welche gemeint ist. Öffnen Sie dann dieses Ersuchen und vermerken Sie dort die Rücknahme, oder heben Sie die Sicherung auf.
arrival-withdraws-tasks = Die Behörde nimmt Teile einer früheren Anordnung zurück. Fragen Sie nach, ob etwas bestehen bleibt. Falls nicht, öffnen Sie dieses Ersuchen und vermerken Sie dort die Rücknahme, oder heben Sie die Sicherung auf.
arrival-find-withdrawn = Ersuchen suchen
arrival-sender = Von
arrival-subject = Betreff
arrival-sent = Gesendet
arrival-download = Herunterladen
arrival-below = Weiter unten:
arrival-mail-text = Text der E-Mail
arrival-not-shown = Browser können diese Art von Datei nicht anzeigen. Laden Sie sie zum Lesen herunter.
arrival-shortened = Nur der Anfang wird angezeigt. Laden Sie die Datei herunter, um alles zu lesen.
arrival-not-kept = Diese Datei fehlt oder ist nicht die in der Anordnung genannte. Genehmigen Sie keine Anordnung, die Sie nicht mit dem Original vergleichen können.
arrival-superseded = Überholt. Diese Datei gehört zu einer früheren Fassung der Anordnung, und ihre Signaturen belegen keine Echtheit.
arrival-arrived-at = Zeitpunkt des Eingangs (UTC)
arrival-arrived-hint = Ab dann läuft die gesetzliche Frist. Ohne Angabe gilt der Eingang der E-Mail auf Ihrem Server oder der jetzige Zeitpunkt.
arrival-to-enter = Anordnung eintragen
arrival-to-preserve = Daten sichern
arrival-aim = Herausgabe oder Sicherung?
arrival-disclose = Daten herausgeben
arrival-preserve = Daten nur sichern
arrival-choose-authority = Wählen Sie zuerst die Behörde, die sie geschickt hat.
arrival-authority-hint = Fehlt sie im Register, wählen Sie den letzten Eintrag.
arrival-other-officer = Eine Person, die nicht im Register steht
arrival-legal-basis-hint = Wie zitiert. Unsere Schreiben folgen dem.
arrival-other-offence = Eine andere Straftat
arrival-offence-hint = Passt eine Straftat der ersten Gruppe zum Verhalten, wählen Sie diese, auch wenn die Anordnung es anders nennt.
arrival-optional = Nur wenn die Anordnung das angibt.
arrival-period = Zeitraum
arrival-current-number = Keiner: Die Anordnung verlangt die aktuelle Telefonnummer.
arrival-last-address = Die Anordnung verlangt nur die letzte IP-Adresse bis { $issued }.
arrival-last-address-of-day = Die Anordnung verlangt nur die letzte IP-Adresse. Sie nennt nur ein Datum. Adressen zählen daher bis zu ihrer ersten Erfassung, längstens bis { $end }.
arrival-last-address-hint = Eine Anordnung zur letzten Adresse hat keinen Zeitraum.
arrival-period-hint = Nur wenn die Anordnung ihn nennt. Tag und Monat können dort anders herum stehen als hier.
arrival-gag = Geheim bis (UTC)
arrival-local-issued-at = Erlassen am
arrival-local-valid-from = Gültig ab
arrival-local-valid-until = Gültig bis
arrival-local-scope-from = Beginn des Zeitraums
arrival-local-scope-to = Ende des Zeitraums
arrival-local-gag = Geheim bis
arrival-correct = Eingaben berichtigen
arrival-sealed = Das Original trägt das Siegel der Behörde, und nichts fehlt.
arrival-by-call = Nichts fehlt. Nach dem Eintragen bestätigen Sie mit Ihrer Unterschrift, dass die Abschrift dem Original entspricht, und eine zweite Person ruft die Behörde zurück.
arrival-emergency = Ein Notfall braucht die Unterschrift der zuständigen Person. Rufen Sie die Behörde jetzt unter dem Kontakt im Register an, und bitten Sie um die unterschriebene Anordnung.
arrival-paper-validation = Trägt die Anordnung keine elektronische Unterschrift der zuständigen Person, genügt eine Bestätigung auf Papier. Zwei Personen müssen sie jeweils lesen und die bestätigende Behörde unter dem Kontakt im Register anrufen, nie unter einem aus dem Schreiben.
arrival-validator = Die Kennung der bestätigenden Behörde im Register
arrival-would-fail = Diese Anordnung würde so nicht angenommen
arrival-would-fail-hint = Prüfen Sie die Eingaben, oder verlangen Sie weniger als die Anordnung. Tragen Sie sie unverändert ein, wird die Ablehnung vermerkt, und Sie können der Behörde schreiben.
arrival-preservation-ready = Diese Daten können gesichert werden
arrival-preservation-hint = Es wird nichts herausgegeben. Die Daten sind sofort vor dem Löschen geschützt, danach entscheiden die Ausschüsse.
arrival-preserved = Die Sicherung wurde eingetragen
arrival-preserved-hint = Die Liste der Sicherungen zeigt, ob ein Ausschuss zugestimmt hat. Sichern Sie nur dann erneut, wenn Sie die Anordnung berichtigt oder eine Suche ausgeführt haben.
arrival-preservation-partial = Nicht alle diese Datensätze können gesichert werden
arrival-not-preserved = Die Sicherung wurde nicht überall eingetragen
arrival-preserved-before = Sie wurde hier schon eingetragen.
arrival-to-agree = Die Daten bleiben erhalten, solange die Sicherung auf die Ausschüsse wartet. Die Mitglieder sehen sie auf ihrer Startseite.
arrival-nothing-to-keep = Hier gibt es keine Daten zu sichern.
arrival-close = Ohne Ersuchen schließen
arrival-close-hint = Tun Sie das, wenn die Dateien keine Anordnung sind oder Sie anders geantwortet haben. Um den Vorgang wieder zu öffnen, legen Sie dieselben Dateien ab.
arrival-read-as-number = { $typed } wurde als Telefonnummer { $subject } gelesen. Falls es eine Kontokennung ist, setzen Sie sie in gerade Anführungszeichen.
arrival-read-as-address = { $typed } wurde als IP-Adresse { $subject } gelesen. Ohne Port kann die Suche einen anderen Nutzer dieser Adresse finden.
arrival-read-with-port = { $typed } wurde als IP-Adresse { $subject } mit dem Port { $port } gelesen. Nutzer anderer Ports werden nicht genannt.
arrival-account-or-address = Ist { $typed } eine Kontokennung? Dann setzen Sie sie in gerade Anführungszeichen. Meint die Anordnung { $subject }, übernehmen Sie Port, Datum, Uhrzeit und Zeitzone, soweit sie genannt sind, in dieser Form, mit einer Zeile je Zeitpunkt: { $subject }, Port 12345, 31.12.2026 21:14:50 MEZ.
arrival-read-as-account = { $typed } wurde als Kontokennung { $subject } gelesen.
arrival-account-or-candidate = Ist { $typed } eine Kontokennung? Dann setzen Sie sie in gerade Anführungszeichen. Meint die Anordnung { $subject }, geben Sie stattdessen das ein. Schreiben Sie jede weitere Nummer in eine eigene Zeile, und tragen Sie ein Datum oder eine Uhrzeit als Zeitraum ein.
arrival-account-or-number = Ist { $typed } eine Kontokennung? Dann setzen Sie sie in gerade Anführungszeichen. Falls es eine Telefonnummer oder IP-Adresse ist, prüfen Sie die Ziffern, und beginnen Sie eine Nummer mit + und der Ländervorwahl.
arrival-odd-or-plain = { $typed } enthält { $character }, was vom Kopieren herrühren kann. Steht im Original { $plain }, geben Sie stattdessen das ein. Hat die Kontokennung dieses Zeichen wirklich, setzen Sie sie in gerade Anführungszeichen.
arrival-odd-spelling = { $typed } enthält { $character }, was vom Kopieren herrühren kann. Tippen Sie die Angabe aus dem Original ab. Hat die Kontokennung dieses Zeichen wirklich, setzen Sie sie in gerade Anführungszeichen.
arrival-odd-subject = { $subject } enthält { $character }. Gesucht wird nur genau diese Schreibweise. Gibt es dazu keine Datensätze, steht im Schreiben „Nicht gesucht“, und es nennt das Zeichen.
arrival-has-records = Zu { $target } gibt es Datensätze in { $places }.
arrival-has-no-records = Zu { $target } gibt es keine solchen Datensätze. Vergleichen Sie die Schreibweise mit dem Original, auch die Großschreibung.
arrival-lower-case-has-records = Zu { $lower } gibt es Datensätze in { $places }, aber die Anordnung nennt { $target }. Nur diese Schreibweise wird erfasst. Falls die Behörde das andere Konto meint, bitten Sie sie um eine Berichtigung.
arrival-may-have-records = Zu { $target } kann es Datensätze in { $places } geben. Dort ließ sich das nicht prüfen.
arrival-look-again = Laden Sie diese Seite neu, um erneut zu fragen. Sonst bleibt es bei einer Teilantwort, wenn dieser Rechtsraum die Anordnung annimmt.
arrival-needs-search = { $target } erfordert eine Suche.
arrival-over-cap = Mindestens { $matched } Datensätze passen, also mehr als die Höchstzahl im Formular. Verlangt die Anordnung sie alle, erhöhen Sie die Höchstzahl.
arrival-over-policy = Mindestens { $matched } Datensätze passen, und die Regeln erlauben { $allowed } je Ersuchen. Gehen Sie zurück zur Anordnung, und verlangen Sie weniger Konten oder einen kürzeren Zeitraum.
arrival-raise-cap = Höchstzahl erhöhen
arrival-enter-periods = Anordnung in aufeinanderfolgenden Zeiträumen erfassen
arrival-periods-hint = Jeder Zeitraum wird ein Ersuchen mit eigener Prüfung, und ein Schreiben beantwortet alle. Ein Zeitraum mit weiterhin zu vielen Datensätzen wird halbiert.
arrival-needs-periods = Mindestens { $matched } Datensätze passen, und die Regeln erlauben { $allowed } je Ersuchen. Sie können die Anordnung in den folgenden Zeiträumen erfassen.
arrival-part-of-period = Vom { $from } bis vor dem { $to }
arrival-until-hint = Die eingegebene Minute zählt mit. Für einen ganzen Tag geben Sie 23:59 ein.
arrival-period-end-hint = Die Minute zählt mit, außer bei vollen Stunden. Für einen ganzen Tag geben Sie 23:59 ein.
arrival-zone = Zeitzone der Anordnung
arrival-zone-hint = Für alle Zeiten hier, etwa Europe/Berlin, MEZ oder +01:00. Sonst gilt UTC.
arrival-targets-hint = Geben Sie jedes Konto, jede Telefonnummer und jede IP-Adresse wie in der Anordnung ein, etwa 203.0.113.70, Port 52002, 21:14:50 MEZ.
arrival-read-with-time = Die Zeit wurde als { $time } (UTC) gelesen.
arrival-out-of-season = An diesem Tag galt diese Zeitzone nicht. Fragen Sie die Behörde, ob sie Sommer- oder Winterzeit meint.
arrival-time-needs-zone = Welche Zeitzone gilt für { $typed }? Ergänzen Sie sie in der Zeile, etwa MEZ, MESZ oder UTC.
arrival-time-needs-day = Welcher Tag gilt für { $typed }? Ergänzen Sie das Datum vor der Uhrzeit, etwa 31.12.2026.
arrival-time-outside-period = Die Zeit in { $typed } liegt außerhalb des Zeitraums der Anordnung. Prüfen Sie beide, auch die Zeitzonen.
arrival-search-to-preserve = Die Daten zu einer Nummer oder Adresse lassen sich erst nach einer Suche sichern. Füllen Sie die übrigen Felder des Formulars aus, tragen Sie die Suche ein, und sichern Sie danach erneut.
arrival-not-searched-here = Nach den Nummern und Adressen wurde hier noch nicht gesucht. Führen Sie diese Suche aus, und sichern Sie danach erneut. Wird sie abgelehnt oder gibt es nichts zu durchsuchen, teilen Sie das der Behörde mit.
arrival-cannot-be-preserved = Datensätze zu { $account } in { $jurisdiction } können nicht gesichert werden, weil die dortigen Regeln keine Sicherung erlauben. Teilen Sie das der Behörde mit.
arrival-allows-no-holds = In { $jurisdiction } werden keine Datensätze gesichert, weil die dortigen Regeln keine Sicherung erlauben.
arrival-compare = Die Kennungen mit dem Original vergleichen
arrival-compare-hint = Es wurden keine Datensätze gefunden. Bevor ein Schreiben das mitteilt, vergleicht eine zweite Person jedes Konto, jede Nummer, jede Adresse und den Zeitraum mit dem Original. Weicht etwas ab, tragen Sie die Anordnung neu ein.
arrival-subjects-with-records = Davon mit Datensätzen hier (eine UUID zählt je Schreibweise einmal)
arrival-ask-about-threat = Dies ist ein Notfall. Lassen Sie sich von der Behörde die Konten und die Lebensgefahr bestätigen, nicht nur das Aktenzeichen.
arrival-read-with-minute = Die Zeit wurde als die ganze Minute { $time } (UTC) gelesen.

## case_review: The parts of a reviewer's page.

case_review-request = Ersuchen
case_review-more = Mehr zu diesem Fall
case_review-details = Alle weiteren Angaben der Anordnung
case_review-passed = Regeln ohne Einwand
case_review-progress = Stand und Verlauf
case_review-all-yes = Alles mit Ja beantworten (nur in einem Entwicklungscluster)

## typing: The steps of the order's form, and the page with its answers.

typing-authority = Behörde
typing-order = Anordnung
typing-data = Daten
typing-offence = Straftat
typing-check = Angaben prüfen
typing-check-hint = Vergleichen Sie jede Zeile mit dem Original.
typing-continue = Speichern und weiter
typing-change = Ändern
typing-not-given = Keine Angabe
typing-implied-end = Die Anordnung nennt kein Ende, daher gilt unsere eigene Vorgabe.
typing-both = Beides
typing-further-dates = Die Anordnung nennt eine Frist, ein Ende der Gültigkeit oder eine Geheimhaltung
typing-validated = Eine andere Behörde hat die Anordnung bestätigt
typing-needless = Das passt nicht zur Auswahl oben. Leeren Sie das Feld, oder ändern Sie die Auswahl. Die letzte Adresse hat keinen Zeitraum.
typing-default-end-passed = Die Anordnung nennt kein Ende und ist älter als 366 Tage. Diese Grenze ist unsere eigene Vorgabe und keine gesetzliche.
typing-zone-meaning = Welche Zeitzone meint die Anordnung?
typing-zone-meaning-hint = { $abbreviation } hat mehrere Bedeutungen. Fragen Sie im Zweifel die Behörde. Enthält die Anordnung eine zweite solche Abkürzung, geben Sie diese als Abstand zu UTC ein, etwa +05:30.
typing-title = Anordnung erfassen
typing-asked = Was wird verlangt?
typing-asked-hint = Adressen zu einer bestimmten Zeit identifizieren eine Person, ein Verlauf zeigt ihre Aktivität. Beide brauchen einen Zeitraum. Die letzte Adresse hat keinen.
typing-number = Nur die Telefonnummer
typing-number-last = Die Telefonnummer und die letzte IP-Adresse
typing-number-period = Die Telefonnummer und die IP-Adressen zu einer bestimmten Zeit
typing-number-history = Die Telefonnummer und der Verlauf der IP-Adressen
typing-last = Nur die letzte IP-Adresse
typing-period = Nur die IP-Adressen zu einer bestimmten Zeit
typing-history = Nur der Verlauf der IP-Adressen
typing-speech-offences = Äußerungen, Politik und Glaube
typing-ordinary-offences = Andere Straftaten
typing-listed-offences = Die Anordnung nennt eine Katalogtat, für die keine Strafschwelle gilt
typing-law-hint = Wählen Sie die Vorschrift, die das Zitat meint, unabhängig von der Schreibweise.
typing-other-law = Eine andere Vorschrift
typing-issued-hint = Nennt die Anordnung nur ein Datum, geben Sie 00:00 als Uhrzeit ein.
typing-local-answer-by = Frist laut Anordnung
typing-answer-by-hint = Nur wenn die Anordnung eine setzt. Rechnen Sie „binnen 48 Stunden“ ab Eingang. Endet die Frist nach den Regeln früher, zeigt der Fall diese.
typing-closed-account = Ein geschlossenes oder gesperrtes Konto hat keine aktuelle Nummer. Eine Anordnung mit Zeitraum erhält auch die noch gespeicherten früheren Nummern. Sie können die Behörde daher um einen Zeitraum bitten.
typing-inexpressible = Wir können nur einen Zeitraum oder die letzte Adresse auswählen. Wählen Sie die letzte Adresse, wenn die Anordnung sie umfasst, oder bitten Sie die Behörde über den Link unten um einen Zeitraum.
typing-do-not-guess = Fehlt in der Anordnung eine nötige Angabe, raten Sie nicht.
typing-date-order = Welches Datum meint die Anordnung?
typing-date-order-hint = Der falsche Tag kann zu Unbeteiligten führen. Fragen Sie im Zweifel die Behörde. Sind die Zeilen uneinheitlich, schreiben Sie ihre Daten wie 2026-12-31.
typing-day-first = { $days } (Tag zuerst)
typing-month-first = { $days } (Monat zuerst)
typing-called-urgent = Die E-Mail bezeichnet sich als dringend. Wählen Sie, was die Anordnung sagt.
typing-fill-in = Füllen Sie dieses Feld aus.
typing-choose = Wählen Sie eine Antwort.
typing-save-first = Ihre Änderungen an der Anordnung sind nicht gespeichert. Wählen Sie zuerst „Speichern und weiter“.
typing-usual-findings = Ich habe die nächsten drei Fragen geprüft. Die Tat ist an beiden Orten strafbar, kein Recht eines anderen Staates verbietet die Herausgabe, und die Person ist nicht besonders geschützt.

typing-sender = Die Behörde ist der bestätigte Absender der E-Mail: { $authority }.

## call_back: The texts for a call-back that covers several requests.

call_back-same-call = Derselbe Anruf kann auch diese Ersuchen abdecken. Sie öffnen sich nacheinander, und jedes braucht eine eigene Unterschrift.
call_back-same-order = dieselbe Anordnung
call_back-confirmed-to-you = Die Behörde hat Ihnen dieselbe Anordnung schon bestätigt, und Sie haben das am { $time } unterschrieben. Sie müssen nicht noch einmal anrufen, aber auch dieses Ersuchen braucht Ihre Unterschrift.
call_back-confirmed-to-colleague = Die Behörde hat dieselbe Anordnung schon gegenüber { $person } bestätigt. { $person } hat das am { $time } unterschrieben und kann hier ohne neuen Anruf unterschreiben. Unterschreiben Sie nur, wenn Sie selbst angerufen haben.
call_back-denied = Diese Anordnung ist möglicherweise gefälscht. Am { $time } hat { $person } unterschrieben, dass die Behörde sie nicht bestätigt hat.
call_back-next-part = Diese Seite zeigt ein weiteres Ersuchen derselben Anordnung. Unterschrieben haben Sie für:
call_back-next-order = Diese Seite zeigt eine andere Anordnung derselben Behörde. Fragen Sie danach, bevor Sie auflegen. Unterschrieben haben Sie für:
call_back-other-contact = Kontakt ändern oder auf einer eigenen Seite unterschreiben

## case: The texts of a case's page.

case-address-count = { $count ->
    [one] { $count } Datensatz mit IP-Adresse
   *[other] { $count } Datensätze mit IP-Adressen
}

case-phone-count = { $count ->
    [one] { $count } Datensatz mit Telefonnummer
   *[other] { $count } Datensätze mit Telefonnummern
}

case-title = Vorgang
case-back = Zurück zur Liste
case-due = Zu entscheiden bis
case-logged = Ihre Entscheidung ist protokolliert
case-logged-hint = In diesem Vorgang haben Sie nichts weiter zu entscheiden.
case-taken-back = Ihre Entscheidung ist zurückgenommen
case-taken-back-hint = Sie zählt nicht mehr.
case-other-order = Die Anordnung passt nicht zu diesem Vorgang
case-order-fault = Die Anordnung kann derzeit nicht angezeigt werden
case-also-entered = Was außerdem eingetragen wurde
case-ports-and-times = Ports und Zeitpunkte
case-who = Wer Auskunft verlangt, und nach welchem Gesetz
case-authority = Behörde
case-reference = Aktenzeichen
case-legal-basis = Rechtsgrundlage
case-instrument = Art der Anordnung
case-officer = Unterzeichnet von
case-signature = Unterschrift
case-unsigned = Keine: Die Anordnung kam ohne Unterschrift
case-issued-by = Erlassen von
case-validated-by = Bestätigt von
case-issued-at = Erlassen am
case-valid-until = Gültig bis
case-whom = Um wen es geht
case-accounts = Konten
case-numbers = Telefonnummern und IP-Adressen
case-not-shown = Nicht angezeigt
case-part = Rolle im Verfahren
case-what-for = Worum es geht
case-purpose = Zweck
case-offence = Straftat
case-law = Erfasst unter dieser Vorschrift
case-only-last-address = Die Anordnung verlangt eine Auswahl, die wir nicht treffen können. Angefordert wird nur die letzte IP-Adresse, längstens bis zum { $latest }.
case-to-date = Die Anordnung verlangt die Zeit „bis heute“ oder bis zum Tag ihres Erlasses. Der Zeitraum reicht vom { $from } bis vor dem { $to }.
case-all-on-record = Die Anordnung verlangt alles Gespeicherte. Der Zeitraum reicht vom { $from } bis vor dem { $to }, die Zeit davor wird nicht durchsucht.
case-offence-without-sentence = { $conduct } ({ $code }, Höchststrafe nicht angegeben)
case-case-type = Art des Falls
case-urgency = Dringlichkeit
case-threat = Gefahr für das Leben
case-secret = Geheim zu halten bis
case-secret-hint = Vorher darf niemand die betroffene Person unterrichten.
case-which = Betroffene Datensätze
case-found = Anzahl
case-recipient = Empfänger
case-from = Beginn des Zeitraums
case-to = Ende des Zeitraums
case-request-period = Zeitraum dieses Ersuchens
case-order-period = Zeitraum laut Anordnung
case-from-to = Vom { $from } bis zum { $to }
case-kinds-from-to = { $kinds }: vom { $from } bis zum { $to }
case-kinds-until = { $kinds }: die gesamte Zeit bis zum { $to }
case-victim-hint = Die Regeln können einen solchen Notfall ohne Straftat zulassen, und Stalker fälschen solche Anordnungen. Prüfen Sie, ob jedes Konto, jede Nummer und jede Adresse einem Opfer in Gefahr gehört.
case-days = Datensätze nach Tagen (UTC)
case-day = Tag
case-records = Datensätze
case-rules = Ergebnis der Regelprüfung
case-unchecked = Es wurde keine Regel geprüft: Es gibt keine lesbare Anordnung.
case-approved = genehmigt
case-earlier = Frühere Ersuchen
case-first = In { $place } ist kein anderes Ersuchen zu diesen Konten gespeichert.
case-earlier-missing = Frühere Ersuchen in { $places } ließen sich nicht prüfen. Es kann dort also welche geben.
case-last-address = Letzte Adresse
case-unasked = Bei der Erfassung war keine Abfrage in { $places } möglich, wo diese Anordnung ebenfalls angenommen wird. Dort kann eine neuere Adresse gespeichert sein, die die Anordnung zusätzlich öffnen kann.
case-unasked-unknown = Es ist nicht bekannt, ob bei der Erfassung jeder Rechtsraum abgefragt werden konnte, der diese Anordnung annimmt.
case-order = Die Anordnung im Wortlaut der Behörde
case-files = Beigefügte Dateien (SHA-256):
case-checklist = Prüfliste
case-checklist-hint = Für eine Genehmigung muss jede Antwort Ja lauten. Antworten Sie mit Ja, wenn eine Frage nicht einschlägig ist. Ihre Antworten werden laufend gespeichert.
case-skip-answers = Ablehnen können Sie auch ohne Antworten: direkt zur Entscheidung.
case-question-1 = Ist die Anordnung echt?
case-question-2 = Ist die Behörde dafür zuständig?
case-question-3 = Deckt die Rechtsgrundlage das Verlangte wirklich ab?
case-question-4 = Ist die Anordnung so, wie sie vorliegt, erforderlich und verhältnismäßig?
case-question-5 = Ist ein Verhalten beschrieben und nicht nur ein Tatbestand genannt?
case-question-6 = Geht es um etwas anderes als eine geschützte Meinungsäußerung?
case-question-7 = Ist der Fall frei von Verfolgung wegen Politik, Religion, ethnischer Herkunft, sexueller Orientierung oder Asyl?
case-question-8 = Wahrt die Anordnung Berufsgeheimnisse, etwa von Anwaltschaft oder Presse?
case-question-9 = Ist die Person vor Folter, Todesstrafe und einem unfairen Verfahren sicher?
case-question-10 = Ist die Herausgabe mit dem Recht von Drittstaaten vereinbar?
case-question-11 = Ist eine etwaige Geheimhaltung gegenüber der Person rechtmäßig und befristet?
case-question-12 = Ist dies die am wenigsten eingreifende Datenart, die ausreicht?
case-question-13 = Sind andere Personen so wenig wie möglich betroffen?
case-question-14 = Sind die früheren Ersuchen dieser Behörde frei von einem Muster des Missbrauchs?
case-kept = Ihre Antworten sind gespeichert.
case-lost = Ihre Antworten werden derzeit nicht gespeichert. Schließen Sie diese Seite nicht.
case-keep = Antworten speichern
case-problem = Es gibt ein Problem
case-unanswered = Beantworten Sie diese Frage.
case-decision = Ihre Entscheidung
case-approve = Genehmigen
case-refuse = Ablehnen
case-reason = Ablehnungsgrund
case-choose = Grund auswählen
case-missing-facts = Weitere Angaben nötig: die Tat, der Bezug der Person zu ihr oder wozu die Daten nötig sind
case-missing-formalities = Weitere Angaben nötig: die Rechtsgrundlage, die Straftat, das Datum oder die Unterschrift
case-choose-error = Eine Ablehnung muss begründet werden.
case-refusal-final = Eine Ablehnung, die den Vorgang beendet, lässt sich nicht zurücknehmen.
case-refusal-to-panel = Eine Ablehnung geht zuerst an das Grundrechtsgremium. Beendet sie den Vorgang, lässt sie sich nicht zurücknehmen.
case-correction = Muss die Anordnung berichtigt werden oder verlangt sie zu viel, wählen Sie einen der ersten drei Gründe. Wer das Ersuchen eingetragen hat, kann dann ein berichtigtes oder engeres eintragen, und alle entscheiden neu.
case-counts-from = Ihre Genehmigung zählt ab
case-counts-sooner = Im Notfall bestätigen Sie sie mit Ihrer Schlüsseldatei („bailiwick review confirm“): Dann zählt sie sofort. Ohne Schlüsseldatei können Sie die Wartezeit nicht verkürzen.
case-look-again = Sehen Sie auf einem anderen Gerät, das Ihre Schlüsseldatei hat, noch einmal nach: Dort öffnet das Symbol von Bailiwick, oder „bailiwick review look“, eine Seite mit allem, was in Ihrem Namen unterschrieben wurde. Nehmen Sie dort zurück, was Sie nicht entschieden haben. Ohne ein solches Gerät bitten Sie die Person, die den Server Ihrer Organisation betreibt, für Sie nachzusehen.
case-leads-to-denial = Es wird nichts herausgegeben. Wird dem Ersuchen stattgegeben, erfährt die Behörde, dass nichts gefunden wurde.
case-any-records = alle passenden Datensätze
case-take-back = Meine Entscheidung zurücknehmen
case-answers = Ihre Antworten
case-superseded-answers = Die Antworten zu einer Entscheidung, die Sie zurückgenommen haben
case-keep-answers = Das Protokoll enthält nur ihre mit einem Zufallswert gebildete Prüfsumme. Haben Sie eine Anmerkung oder Begründung geschrieben, laden Sie sie jetzt herunter: Die Konsole bewahrt dann keine Kopie für eine Prüfung auf.
case-yes = Ja
case-no = Nein
case-add-note = Anmerkung
case-contradicts = Solange diese Antwort Nein lautet, können Sie nicht genehmigen.
case-contradicted = Sie haben eine Frage mit Nein beantwortet. Lehnen Sie das Ersuchen ab, oder berichtigen Sie die Antwort.
case-objection = Warum erheben Sie Einspruch?
case-objection-hint = Nur bei einer Ablehnung nötig. Ihre Begründung und Ihre Antworten werden für das Grundrechtsgremium verschlüsselt. Die Sachbearbeitung und die Behörde können sie nicht lesen.
case-objection-error = Schreiben Sie Ihre Begründung für das Grundrechtsgremium, in höchstens 4.000 Zeichen.
case-reason-unsent = Ihr Einspruch ist protokolliert, aber seine Begründung wurde nicht übermittelt
case-reason-unsent-hint = Laden Sie Ihre Antworten herunter, und geben Sie sie dem Grundrechtsgremium selbst. Informieren Sie die Person, die diese Konsole betreibt.
case-download-answers = Antworten herunterladen
case-objections = Einsprüche
case-no-written-reason = Die schriftliche Begründung ist nicht eingegangen oder lässt sich hier nicht öffnen. Fragen Sie die Person danach.

case-offence-of = { $years ->
    [one] { $conduct } ({ $code }, bis zu { $years } Jahr Freiheitsstrafe)
   *[other] { $conduct } ({ $code }, bis zu { $years } Jahre Freiheitsstrafe)
}

case-and = und
case-none = keine
case-policy-of = Geltende Regeln: { $jurisdiction }

case-met = { $count ->
    [one] 1 Regel ohne Beanstandung
   *[other] { $count } Regeln ohne Beanstandung
}

case-needed = { $more ->
    [one] { $committee }: { $more } weitere Genehmigung erforderlich.
   *[other] { $committee }: { $more } weitere Genehmigungen erforderlich.
}

case-refused = abgelehnt: { $reason }
case-panel-seat = Grundrechtsgremium, Sitz { $seat }

case-open-questions = { $missing ->
    [one] Für eine Genehmigung muss jede Frage beantwortet sein. { $missing } fehlt noch.
   *[other] Für eine Genehmigung muss jede Frage beantwortet sein. { $missing } fehlen noch.
}

## case_doubts: Tells reviewers that an account's phone number has a reported end which the request
## ignores.

case_doubts-name = Zweifelhaftes Ende einer Telefonnummer
case_doubts-end = Ein Konto hat seine Telefonnummer möglicherweise aufgegeben: { $end }. Der Vorgang behandelt die Nummer als weiter genutzt, und die Antwort nennt den Zweifel.
case_doubts-replaced = Der Vorgang lässt eine Telefonnummer aus. Nach Angaben der erfassenden Person hat ihr Konto vor dem Zeitraum in einem anderen Rechtsraum eine Nummer bestätigt.
case_doubts-unknown = Das ließ sich nicht prüfen. Laden Sie die Seite neu, bevor Sie entscheiden.

case_doubts-owner = Früherer Inhaber einer Kontokennung
case_doubts-owner-yes = Ja. Unser Dienst hat die Löschung eines Kontos mit einer Kennung aus diesem Ersuchen gemeldet. Die Kennung kann neu vergeben werden, sodass die Datensätze zu einer anderen als der in der Anordnung gemeinten Person gehören können.
case_doubts-owner-no = Nein. Für keine Kennung aus diesem Ersuchen ist eine Löschung verzeichnet.
case_doubts-owner-unknown = Unbekannt. Das ließ sich nicht prüfen. Laden Sie die Seite neu, bevor Sie entscheiden.

## case_links: Tells reviewers what their approver has found about the records that link an order's
## numbers and addresses to accounts, and decides which further questions they must answer.

case_links-heading = Wie die Person gefunden wurde
case_links-covered = { $target }. Das Prüfprotokoll erfasste die zuordnenden Datensätze vor dem Datum der Anordnung.
case_links-after-order = Befund: Ein Datensatz, der { $target } einem Konto zuordnet, wurde am { $time } gespeichert, also am Tag der Anordnung oder später. Wer die Anordnung kannte, konnte dieses Konto auswählen.
case_links-uncovered = Befund: Das Prüfprotokoll belegt nicht, dass die Datensätze, die { $target } einem Konto zuordnen, am Datum der Anordnung bestanden. Das gibt nur der Anbieter an.
case_links-suspect = Befund: Ein Datensatz, der { $target } einem Konto zuordnet, ist möglicherweise gefälscht. Er stammt aus der Zeit eines gemeldeten Diebstahls.
case_links-other-time = Befund: Ein Konto hat { $target } erst lange nach der Zeit in der Anordnung benutzt.
case_links-chosen = Befund: { $target } weist auf niemanden eindeutig, und die Sachbearbeitung hat ausgewählt. Passende Konten: { $count }.
case_links-successive = Befund: { $count } Konten hatten { $target } im Zeitraum der Anordnung nacheinander.
case_links-late-end = Befund: Ein Konto soll { $target } vor dem Zeitraum aufgegeben haben, doch diese Meldung wurde am Tag der Anordnung oder später gespeichert. Das Ersuchen betrifft dieses Konto trotzdem.
case_links-rivals = Befund: Weitere Konten passen zu { $target } nur durch Datensätze, die am Tag der Anordnung oder später gespeichert wurden oder gefälscht sein können: { $count }.
case_links-missing-search = Befund: Die Suche in einem anderen Rechtsraum wurde nicht oder nicht vollständig ausgeführt. Ein Konto dort kann besser zu { $target } passen.
case_links-question-1 = Trägt das Original das Datum, das für die Anordnung eingetragen wurde?
case_links-question-2 = Ist jeder Befund dazu, wie die Person gefunden wurde, erklärt?

## case_mail: The texts for a case's correspondence by e-mail, and for the e-mails to be sorted.

case_mail-title = E-Mails zum Sichten
case_mail-sort = E-Mails sichten
case_mail-nothing = Hier wartet keine E-Mail.
case_mail-not-working = Die E-Mail-Anbindung ist gestört. Verständigen Sie den Betreiber der Stelle.
case_mail-of-cases-title = Zu Vorgängen
case_mail-of-cases-meaning = Lesen Sie jede Antwort, denn sie kann eine neue Anordnung enthalten oder eine zurücknehmen.
case_mail-more = Diese Liste hat weitere E-Mails.
case_mail-all-mail = Alle E-Mails anzeigen
case_mail-take = Das ist eine neue Anordnung
case_mail-noted = Von der Liste nehmen
case_mail-discard = Verwerfen
case_mail-of-strangers-title = Ohne Vorgang
case_mail-of-strangers-meaning = Diese E-Mails kommen von Adressen, die nicht im Register stehen, oder wurden aus einem Vorgang genommen. Die erste Anordnung einer Behörde kommt hier an, und ihre Frist läuft schon.
case_mail-item-unknown = In keinem Vorgang
case_mail-unread = Eine Nachricht zu diesem Vorgang ist ungelesen und kann die Anordnung berichtigen oder zurücknehmen. Daten werden erst geöffnet, versandt oder verneint, wenn sie gelesen ist.
case_mail-suggested = Eine ungelesene E-Mail betrifft möglicherweise diesen Vorgang. Lesen Sie sie, und übernehmen oder entfernen Sie sie. Bis dahin werden keine Daten geöffnet oder versandt.
case_mail-about-this = Sie betrifft diese Anordnung
case_mail-later = Andere E-Mails der Behörde können diese Anordnung ändern
case_mail-later-holds = Vergleichen Sie den Text und die Anhänge jeder E-Mail mit dieser Anordnung. Bis dahin werden keine Daten geöffnet, versandt oder verneint.
case_mail-later-before-entry = Lesen Sie sie, bevor Sie die Anordnung eintragen. Betrifft eine davon diese Anordnung, öffnen Sie jene E-Mail.
case_mail-this-order = Diese Anordnung:
case_mail-is-about = Betrifft sie diese Anordnung?
case_mail-question = Was enthält diese E-Mail?
case_mail-question-hint = Lesen Sie zuerst den Text und alle Anhänge.
case_mail-answer-no = Nein
case_mail-answer-yes = Ja, oder ich bin nicht sicher
case_mail-new-order = Eine neue Anordnung
case_mail-new-order-hint = Sie ändert keine andere Anordnung.
case_mail-change = Eine Änderung einer Anordnung
case_mail-change-hint = Sie berichtigt eine Anordnung oder nimmt sie zurück, auch eine, die Sie nicht finden. Wählen Sie dies im Zweifel.
case_mail-both = Beides
case_mail-both-hint = Sie enthält eine neue Anordnung und ändert eine andere.
case_mail-neither = Keines von beiden
case_mail-neither-hint = Sie ist zum Beispiel eine Frage, eine Empfangsbestätigung oder Werbung.
case_mail-after-all = Sie ändert doch eine Anordnung
case_mail-open-change = Offene Änderung
case_mail-which-orders = Welche Anordnungen ändert sie?
case_mail-which-orders-hint = Aktenzeichen werden vertippt. Vergleichen Sie deshalb auch Konten und Datum. Eine Rücknahme oder Berichtigung stoppt die offenen Ersuchen.
case_mail-other-orders = Aus den Anordnungen des Absenders wählen
case_mail-no-orders = Dieser Absender hat keine weitere unbeantwortete Anordnung.
case_mail-withdraw-order = Zurücknehmen
case_mail-correct-order = Mit diesen Dateien berichtigen
case_mail-unlisted-order = Die Anordnung steht nicht in der Liste
case_mail-also-order = Sie enthält auch eine neue Anordnung
case_mail-only-change = Sie enthält keine neue Anordnung
case_mail-own-order = Die neue Anordnung in dieser E-Mail öffnen
case_mail-has-changed-case = Diese E-Mail hat die Anordnung geändert im Vorgang
case_mail-changed = Geändert
case_mail-answered = Keine Antwort fällig
case_mail-done-title = Wenn jede Anordnung geändert ist
case_mail-done-hint = Mit „Erledigt“ laufen alle Anordnungen in der Liste weiter. Eine Anordnung, die später eingetragen wird, wird trotzdem mit dieser E-Mail verglichen.
case_mail-done-reason = Falls sie keine Anordnung ändert: der Grund
case_mail-done-comment = Kommentar (freiwillig)
case_mail-done = Erledigt
case_mail-narrow = Konto oder Aktenzeichen
case_mail-all-orders = Alle Anordnungen anzeigen
case_mail-list-grown = Seit Sie diese Seite geöffnet haben, wurde eine weitere Anordnung eingetragen. Sehen Sie die Liste noch einmal durch, bevor Sie „Erledigt“ wählen.
case_mail-already-changed = Sie hat bereits diese andere Anordnung geändert:
case_mail-narrowed = Passende Anordnungen: { $count } von { $total }.
case_mail-named = Aktenzeichen passt
case_mail-not-entered = Noch nicht eingetragen
case_mail-issued = Erlassen
case_mail-not-asked = Jemand hat diese E-Mail inzwischen bearbeitet. Öffnen Sie die Seite der E-Mail erneut.
case_mail-unexplained = Diese E-Mail hat noch keine Anordnung berichtigt oder zurückgenommen. Tragen Sie die Änderung ein, oder nennen Sie den Grund, aus dem sie keine ändert.
case_mail-has-changed = Diese E-Mail hat bereits eine Anordnung berichtigt oder zurückgenommen und gilt daher als Änderung. Enthält sie auch eine neue Anordnung, wählen Sie „Beides“.
case_mail-decide-for = Was bedeutet sie für den Vorgang { $case }?
case_mail-decide-elsewhere = Noch zu entscheiden im Vorgang
case_mail-withdraw-own = Diese Nachricht ist eine Anordnung, die die Behörde inzwischen zurückgenommen hat
case_mail-will-replace = Wenn Sie die Anordnung geändert eintragen, werden ihre früheren Ersuchen gestoppt. Eine weitere Anordnung braucht einen eigenen Vorgang.
case_mail-shares-case = Dieser Vorgang enthält auch die Ersuchen einer anderen Anordnung und hat daher kein gemeinsames Schreiben. Laden Sie die Antwort auf jedes Ersuchen einzeln herunter und versenden Sie sie.
case_mail-replaces-request = Die Ersuchen zum früheren Text dieser Anordnung wurden gestoppt, soweit sie nicht schon beantwortet waren. War jener Text eine eigene Anordnung, legen Sie dafür einen weiteren Vorgang an.
case_mail-names-case = Diese E-Mail nennt eine frühere Anordnung und kann sie berichtigen oder zurücknehmen. Übernehmen oder entfernen Sie sie in jenem Vorgang, bevor Sie sie als neue Anordnung erfassen.
case_mail-damaged = Eine ungelesene Nachricht zu diesem Vorgang ist auf dem Datenträger der Eingangsstelle beschädigt und kann die Anordnung berichtigen oder zurücknehmen. Daten werden erst geöffnet oder versandt, wenn der Betrieb sie wiederhergestellt hat.
case_mail-call-first = Könnte sie von der Behörde stammen, rufen Sie vor dem Entfernen die Nummer aus dem Register an.
case_mail-corrected = Die Behörde hat diese Anordnung berichtigt. Vergleichen Sie jedes Feld mit der neuen Fassung, und erfassen Sie sie erneut. Keine Genehmigung und kein Rückruf gilt weiter.
case_mail-withdrawn = Die Behörde hat diese Anordnung zurückgenommen. Es werden keine weiteren Daten geöffnet oder versandt.
case_mail-still-stopping = Die Tresore haben noch nicht bestätigt, dass die früheren Ersuchen gestoppt sind. Die Stelle versucht es weiter und hält deren Daten zurück.
case_mail-no-order = Diese Nachricht steht nicht auf der Liste der Anordnungen.
case_mail-file-order = Rücknahme vermerken oder diese Nachricht verschieben
case_mail-message = Nachricht
case_mail-decide = Was bedeutet diese Nachricht?
case_mail-mark-read = Sie ändert nichts an der Anordnung
case_mail-mark-read-hint = Sie bleibt als gelesen in diesem Vorgang und hält ihn nicht mehr auf.
case_mail-accept = In den Vorgang übernehmen
case_mail-dismiss = Aus dem Vorgang entfernen
case_mail-dismiss-hint = Sie betrifft diesen Vorgang nicht und kommt zurück zu den E-Mails zum Sichten.
case_mail-correct = Als berichtigte Anordnung verwenden
case_mail-correct-hint = Ihre Dateien ersetzen die Anordnung, und die offenen Ersuchen werden zurückgezogen. Danach erfassen Sie die Anordnung unter derselben Nummer erneut.
case_mail-withdraw = Die Behörde hat die Anordnung zurückgenommen
case_mail-withdraw-hint = Die offenen Ersuchen werden zurückgezogen, keine Antwort ist mehr fällig, und die Anordnung wird künftig abgelehnt. Ist der Absender ungeprüft, rufen Sie zuerst die Nummer im Register an.
case_mail-take-hint = Sie erhält einen eigenen Vorgang, dessen Frist ab ihrem Eingang läuft.
case_mail-further = Vorgang für eine weitere Anordnung in diesen Dateien anlegen
case_mail-further-hint = Der neue Vorgang hat dieselben Dateien, denselben Eingang und eine eigene Nummer.
case_mail-discard-hint = Sie verlässt die Liste. Das lässt sich rückgängig machen, bis die Stelle sie löscht.
case_mail-undo = Wieder auf die Liste setzen
case_mail-undo-hint = Ihre Frist läuft weiterhin ab ihrem Eingang.
case_mail-move = Sie enthält keine neue Anordnung: in diesen Vorgang verschieben
case_mail-move-label = Nummer des Vorgangs, zu dem sie gehört
case_mail-state-order = Anordnung
case_mail-state-unsorted = Nicht gesichtet
case_mail-state-suggested = Gehört vielleicht zum Vorgang
case_mail-state-unread = Ungelesen
case_mail-state-read = Gelesen
case_mail-state-discarded = Verworfen
case_mail-state-withdrawn = Zurückgenommen
case_mail-event-corrected = hat eine Nachricht als berichtigte Anordnung übernommen
case_mail-event-withdrawn = hat vermerkt, dass die Behörde die Anordnung zurückgenommen hat
case_mail-event-hold = hat eine Sicherung eingetragen
case_mail-event-passphrase = hat der Behörde das Passwort genannt
case_mail-earlier-version = Frühere Fassung
case_mail-no-case = Kein anderer Vorgang hat diese Nummer. Kopieren Sie die acht Zeichen oben von der Seite des Vorgangs.
case_mail-not-in-case = Die Nachricht ist nicht mehr in diesem Vorgang. Vielleicht hat jemand sie verschoben.
case_mail-several-orders = Dieser Vorgang enthält mehrere Anordnungen, daher wurde nichts geändert. Prüfen Sie jedes Ersuchen, denn zwei können dieselbe Anordnung betreffen. Erklären Sie eine Rücknahme auf der Seite jedes betroffenen Ersuchens. Bei einer Berichtigung ziehen Sie diese Ersuchen zurück und erfassen Sie die Berichtigung als neue Anordnung.
case_mail-in-use = Die Nachricht bleibt in ihrem Vorgang, weil ein Ersuchen, eine Berichtigung oder eine Rücknahme auf ihr beruht.
case_mail-order-changed = Die Anordnung wurde berichtigt, zurückgenommen oder in einen anderen Vorgang verschoben. Öffnen Sie den Vorgang erneut.
case_mail-held-back = Die Daten werden zurückgehalten
case_mail-restored-checked = Ich habe diesen Vorgang geprüft
case_mail-restored = Dieser Vorgang wurde aus der Sicherung vom { $time } wiederhergestellt, und alles Spätere fehlt. Suchen Sie im Postfach und in der Post nach einer längeren Geheimhaltung, einer Berichtigung oder einer Rücknahme, und klären Sie, ob die Antwort schon versandt ist. Bis zur Prüfung des Vorgangs geht keine Mitteilung und keine Antwort hinaus.
case_mail-to-case = Vorgang öffnen
case_mail-send-answer = Antwort an { $address } senden
case_mail-send = Per E-Mail senden
case_mail-send-again = Erneut per E-Mail senden
case_mail-being-sent = Eine E-Mail an die Behörde wird gerade gesendet. Wenn das fehlschlägt, steht der Vorgang wieder auf der Aufgabenliste.
case_mail-letter-goes-to = Per E-Mail geht das Schreiben unverschlüsselt an { $address }, die Adresse im Register. Nehmen Sie keine Daten auf.
case_mail-no-address = Die Antwort kann nicht per E-Mail gehen, weil das Register keine Adresse dieser Behörde hat oder sie nicht aktiv ist.
case_mail-not-logged = An diese Behörde kann keine E-Mail gehen, weil ihr Eintrag im protokollierten Register fehlt oder dort anders lautet. Bitten Sie das Grundrechtsgremium, beide zu vergleichen und den richtigen Eintrag zu protokollieren. Das dauert einen Tag. Verwenden Sie bis dahin nur Adresse und Rufnummer aus einem amtlichen Verzeichnis.
case_mail-for-certificate = Die Adresse ist die im Register. Die Antwort wird für das Zertifikat der Behörde verschlüsselt, { $subject }.
case_mail-goes-unsigned = Das Schreiben und die Echtheitsbescheinigung gehen ohne Unterschrift hinaus. Verlangt die Behörde eine, senden Sie zusätzlich ein unterschriebenes Exemplar.
case_mail-with-passphrase = Die Adresse ist die im Register. Die Antwort wird mit einem Passwort verschlüsselt, das Sie einmal sehen und der Behörde am Telefon nennen.
case_mail-unusable-certificate = Das Zertifikat der Behörde ist abgelaufen oder taugt nicht zum Verschlüsseln. Bitten Sie um ein neues.
case_mail-not-sent = Die Antwort wurde nicht gesendet
case_mail-too-large = Die Antwort hat mehr als 16 MB und ist zu groß für eine E-Mail. Laden Sie sie herunter und übermitteln Sie sie anders.
case_mail-no-records = Diese Konsole erhält die geöffneten Daten nicht. Senden kann sie nur, wer sie herunterladen darf, und nur solange sie aufbewahrt werden.
case_mail-call = Nennen Sie das Passwort am Telefon
case_mail-call-hint = Die verschlüsselte Antwort ist unterwegs. Rufen Sie die Nummer im Register an, und schreiben Sie das Passwort nie in eine E-Mail. Die Bindestriche gehören dazu.
case_mail-passphrase = Passwort
case_mail-shown-once = Das Passwort wird nirgends gespeichert und nicht noch einmal angezeigt. Geht es verloren, senden Sie die Antwort erneut.
case_mail-passphrase-given = Ich habe das Passwort genannt
case_mail-passphrase-open = Die Antwort ist versandt, aber ohne das Passwort kann die Behörde sie nicht öffnen.
case_mail-item-reply = Rückmeldung
case_mail-item-bounce = Unzustellbarkeitsmeldung
case_mail-sender-uploaded = Die Dateien wurden hochgeladen. Die Stelle hat ihren Absender daher nicht geprüft.
case_mail-sender-verified = Geprüfter Absender: Der Mailserver der Stelle bestätigt die Adresse, und sie steht im Register.
case_mail-sender-other-authority = Der Absender ist eine registrierte Behörde, aber nicht die in der Anordnung genannte.
case_mail-sender-unregistered = Der Mailserver der Stelle bestätigt die Absenderadresse, aber sie wurde beim Eingang der E-Mail nicht im Register gefunden, oder die Stelle hat das damals noch nicht festgehalten.
case_mail-sender-lookup-failed = Der Absender ist noch nicht geprüft, weil eine DNS-Abfrage fehlschlug. Das deutet nicht auf eine Fälschung hin. Eine neue E-Mail der Behörde wird erneut geprüft.
case_mail-sender-unverified = Ungeprüfter Absender: Der Mailserver der Stelle bestätigt die Adresse nicht. Jeder könnte diese E-Mail gesendet haben.
case_mail-reviewer-unread = Der Stelle liegt eine ungelesene Nachricht zu dieser Anordnung vor, die sie berichtigen oder zurücknehmen kann. Warten Sie mit Ihrer Entscheidung, bis sie gelesen ist.
case_mail-reviewer-unknown = Ob der Stelle eine ungelesene Nachricht zu dieser Anordnung vorliegt, ließ sich nicht prüfen. Laden Sie die Seite neu.
case_mail-reviewer-corrected = Dies ist eine berichtigte Anordnung. Keine Entscheidung und kein Rückruf zur früheren Fassung gilt für sie.
case_mail-sent-acknowledgement = Eingangsbestätigung an { $address }
case_mail-sent-letter = Schreiben an { $address }
case_mail-sent-answer-for-certificate = Antwort an { $address }, für ihr Zertifikat
case_mail-sent-answer-with-passphrase = Antwort an { $address }, mit Passwort
case_mail-delivery-waiting = Wird gesendet
case_mail-delivery-failed = Senden fehlgeschlagen
case_mail-delivery-sent = Gesendet
case_mail-delivery-bounced = Unzustellbar
case_mail-delivery-confirmed = Empfang bestätigt

## case_page

case_page-received = Eingegangen
case_page-arrived = Eingang
case_page-answered-meaning = Die Antwort auf die ganze Anordnung wurde an die Behörde gesendet.
case_page-also = Außerdem zu tun:
case_page-history = Verlauf
case_page-comments = Kommentare
case_page-add-comment = Kommentar hinzufügen
case_page-comment-label = Kommentar für das Team. Er verlässt die Stelle nie.
case_page-save-comment = Kommentar speichern
case_page-commented = hat kommentiert
case_page-comment-length = Der Kommentar ist leer oder zu lang, oder der Vorgang hat keinen Platz für weitere Kommentare.
case_page-unsigned = Die Abschrift ist noch nicht unterschrieben
case_page-take-over = In meinem Namen eintragen
case_page-take-over-hint = Unterschreiben kann nur, wer die Anordnung eingetragen hat. Verwenden Sie diese Schaltfläche nur, wenn diese Person abwesend ist. Die nicht unterschriebenen Ersuchen werden gestoppt und in Ihrem Namen neu eingetragen. Sie vergleichen und unterschreiben sie dann.
case_page-not-unsigned = Kein Ersuchen dieses Vorgangs wartet mehr auf die Unterschrift einer anderen Person. Öffnen Sie den Vorgang erneut.
case_page-entering = Noch sind nicht alle Ersuchen der Anordnung eingetragen. Die Stelle versucht es von selbst weiter.
case_page-more = Mehr zu diesem Vorgang
case_page-order = Inhalt der Anordnung
case_page-request = Für Ausschüsse und Befehle heißt dieses Ersuchen
case_page-enter-again = Anordnung ändern oder erneut eintragen
case_page-sign-later = Auf einer eigenen Seite unterschreiben
case_page-just-compared = Sie haben Ihre Eingaben soeben mit dem Original verglichen. Unterschreiben Sie, dass beide übereinstimmen. Danach ruft eine zweite Person die Behörde zurück.
case_page-answer = Die Antwort
case_page-open-and-send = Datensätze öffnen und Antwort senden
case_page-only-open = Datensätze öffnen und die Antwort erst lesen
case_page-by-hand = Herunterladen oder auf anderem Weg senden
case_page-package = Diese Datei enthält die Datensätze, ein Schreiben und eine Liste ihrer Dateien. Sie wird bis { $until } aufbewahrt.
case_page-held-back = Zurückgehalten
case_page-released = Freigegeben
case_page-released-meaning = Daten oder das Ergebnis einer Suche sind freigegeben, und die Antwort ist noch nicht gesendet.
case_page-to-send = Zu senden
case_page-to-send-meaning = Eine Antwort, ihre Passphrase oder eine Bestätigung muss die Behörde noch erreichen.
case_page-latest-comment = Neuester Kommentar
case_page-commented-mail = hat eine E-Mail kommentiert
case_page-unsaved-text = Dieser Text ist nicht gespeichert. Wenn Sie die andere Schaltfläche noch einmal wählen, geht er verloren.
case_page-unconfirmed = Die Anordnung geht an die Ausschüsse, sobald sie bestätigt ist.

## cases: The texts for finding cases, and for a case's summary, next steps and timeline.

cases-one-case = 1 Vorgang
cases-range-of-cases = Vorgänge { $first } bis { $last } von { $all }
cases-on-this-page = Vorgänge auf dieser Seite: { $count }
cases-and-more = { $named } und { $more } weitere
cases-demand-with-search = { $authority } fragt, wer hinter { $subjects } steht, und verlangt { $data } der gefundenen Konten.
cases-demand-for-accounts = { $authority } verlangt { $data } zu { $subjects }.
cases-title = Alle Vorgänge
cases-search = Vorgänge durchsuchen
cases-search-hint = Geben Sie eine Vorgangsnummer, eine Behörde, ihr Aktenzeichen oder eine zuständige Person ein. Nach Konten lässt sich nicht suchen.
cases-find = Suchen
cases-state = Stand
cases-totals = Vorgänge nach Stand
cases-all = Alle
cases-open = Laufend
cases-granted = Stattgegeben
cases-ended = Abgelehnt oder beendet
cases-one-state = Einzelner Stand
cases-released = Freigegeben
cases-used = Geöffnet oder gesucht
cases-withdrawn-or-recalled = Zurückgezogen oder widerrufen
cases-none-found = Kein Ersuchen passt. Prüfen Sie die Schreibweise, verwenden Sie weniger Wörter, oder wählen Sie einen anderen Stand.
cases-pages = Seiten
cases-newer = Neuere Vorgänge
cases-older = Ältere Vorgänge
cases-previous-page = Vorherige Seite
cases-next-page = Nächste Seite
cases-received = Eingetragen
cases-next-step = Nächster Schritt
cases-in-charge = Zuständig
cases-number = Vorgangsnummer
cases-jurisdiction = Rechtsraum
cases-arrivals = Dateien ohne Ersuchen
cases-closed-arrival = Geschlossen
cases-in-holds = Stattdessen die Sicherungen durchsuchen
cases-all-open = Alle laufenden Vorgänge ansehen
cases-only-entered = Noch nicht eingetragene Anordnungen stehen bei den laufenden Vorgängen.
cases-missed = Nicht rechtzeitig geöffnet
cases-missed-meaning = Das Ersuchen wurde genehmigt, ist aber abgelaufen, bevor der Empfänger es genutzt hat.
cases-wrongly-entered = Falsch eingetragen
cases-wrongly-entered-meaning = Das Ersuchen wurde wegen seiner Eintragung abgelehnt. Die Anordnung selbst wurde nicht abgelehnt.
cases-voided = Überholt
cases-voided-meaning = Seit der Eintragung wurden die Regeln geändert oder Datensätze zurückgenommen, daher kann das Ersuchen nicht beantwortet werden.
cases-answer-sent = Antwort versandt
cases-answer-sent-meaning = Die Datensätze wurden geöffnet und an die Behörde gesandt.
cases-no-objection = Keine Regel steht dem Ersuchen entgegen.
cases-waiting = Andere sind am Zug
cases-missed-task = Abgelaufenes Ersuchen klären
cases-missed-hint = Gilt die Anordnung noch, tragen Sie sie erneut ein. Bitten Sie sonst die Behörde um eine neue. Markieren Sie dieses Ersuchen dann als erledigt.
cases-check-task = Automatische Prüfung der Anordnung
cases-approve-task = Entscheidung des Ausschusses
cases-release-task = Letzte Prüfung und Freigabe
cases-recipient-task = Abruf durch den Empfänger
cases-notice-task = Unterrichtung der betroffenen Person
cases-servers = Die Server der Ausschüsse
cases-any-clerk = Das ganze Team
cases-only-search = Dieses Ersuchen klärt nur, wem diese Nummer oder Adresse gehört.
cases-expires-first = Die Anordnung läuft vorher ab. Datensätze lassen sich nur öffnen bis
cases-summary = Die Anordnung in Kürze
cases-requires = Die Regel verlangt:
cases-timeline = Verlauf
cases-no-timeline = Der Verlauf ist derzeit nicht lesbar. Laden Sie die Seite in einer Minute neu.
cases-arrived = Die Dateien der Behörde sind eingegangen
cases-typed = hat die Anordnung erfasst und zur Prüfung vorgelegt
cases-entered = hat das Ersuchen eingetragen
cases-approved = hat das Ersuchen genehmigt
cases-cleared = hat die weitere Bearbeitung zugelassen
cases-confirmed = hat die Entscheidung bestätigt
cases-taken-back = hat die Entscheidung zurückgenommen
cases-not-released = hat seinen Teil nicht freigegeben
cases-was-refused = Das Ersuchen wurde abgelehnt
cases-replaced = Ein berichtigtes Ersuchen hat dieses ersetzt
cases-lapsed = Die Frist des Ersuchens ist abgelaufen
cases-stopped = hat das Ersuchen gestoppt
cases-stop-withdrawn = die Behörde hat die Anordnung zurückgenommen
cases-stop-withdrawn-unsent = die Behörde hat die Anordnung zurückgenommen, bevor die Antwort versandt wurde
cases-stop-corrected = die Behörde hat die Anordnung berichtigt
cases-stop-retyped = die Anordnung wurde mit Änderungen neu eingetragen
cases-stop-taken-over = jemand aus dem Team hat die Anordnung übernommen
cases-stop-cancelled = die Eintragung wurde abgebrochen
cases-searched = hat die Suche ausgeführt
cases-opened = hat die Datensätze geöffnet
cases-sent = hat die Antwort an die Behörde gesendet
cases-details = Technische Einzelheiten (auf Englisch)
cases-unreadable-order = Genehmigen Sie dieses Ersuchen nicht. Laden Sie die Seite in einer Minute neu, und informieren Sie den Betreiber der Konsole, wenn diese Meldung bleibt.
cases-other-order = Das Ersuchen verlangt etwas, das nicht in der Anordnung steht. Lehnen Sie es ab.
cases-assumed = Dieser Wert wurde aus der Datei abgeleitet. Vergleichen Sie ihn mit dem Original.
cases-remarks = Einige Teile der Datei waren unklar. Vergleichen Sie die Anordnung mit dem Original.
cases-no-reminders = Diese Liste ist unvollständig: Sicherungen, Mitteilungen an Nutzer oder Änderungen des Registers konnten nicht gelesen werden. Laden Sie die Seite in einer Minute neu.
cases-incomplete-look = Etwas ließ sich nicht lesen oder senden, deshalb ist diese Seite vielleicht unvollständig. Laden Sie sie in einer Minute neu.
cases-thousands-separator = .
cases-colleague-of = Eine andere Person als { $clerk }
cases-reason = Grund:
cases-refused = hat abgelehnt:
cases-one-member = Ausschussmitglied hat
cases-several-members = Ausschussmitglieder haben
cases-assessed = die Anordnung automatisch geprüft
cases-released-its-share = seinen Teil freigegeben
cases-released-by-other = ihren Teil freigegeben
cases-denial-cleared = die Auskunft bestätigt, dass es keine Datensätze gibt
cases-how-to-open = Die Datensätze lassen sich nur einmal öffnen, und nach dem { $until } gar nicht mehr.
cases-demand-phones = die Telefonnummern
cases-demand-addresses = die IP-Adressen
cases-demand-both = die Telefonnummern und IP-Adressen
cases-period = Der Zeitraum reicht vom { $from } bis zum { $to }.
cases-conduct = Der Vorwurf lautet „{ $conduct }“.

## codes: The states of a request, and the names of other fixed values.

codes-state-in-review = In Prüfung
codes-state-in-review-meaning = Beide Ausschüsse entscheiden.
codes-state-approved = Genehmigt
codes-state-approved-meaning = Die Rechner der Ausschüsse prüfen alles noch einmal.
codes-state-releasing = Wird freigegeben
codes-state-releasing-meaning = Die ersten Mitglieder haben ihren Teil freigegeben.
codes-state-disclosed = Bereit zum Öffnen
codes-state-disclosed-meaning = Der Empfänger kann die Datensätze öffnen.
codes-state-delivered = Daten geöffnet
codes-state-delivered-meaning = Der Empfänger hat die Datensätze geöffnet.
codes-state-no-data = Keine Daten
codes-state-no-data-meaning = Es wurden keine solchen Datensätze gefunden.
codes-state-refused = Abgelehnt
codes-state-refused-meaning = Nichts wird herausgegeben.
codes-state-recalled = Widerrufen
codes-state-recalled-meaning = Das Ersuchen wurde gestoppt oder durch ein späteres ersetzt.
codes-state-lapsed = Abgelaufen
codes-state-lapsed-meaning = Die Frist ist abgelaufen. Nichts wird herausgegeben.
codes-state-triage = Wird geprüft
codes-state-triage-meaning = Die Rechner der Ausschüsse prüfen, ob die Regeln eingehalten sind.
codes-state-incomplete = Unvollständig
codes-state-incomplete-meaning = Etwas muss ergänzt oder berichtigt werden, oder die Behörde ist zurückzurufen.
codes-state-held-for-authority = Bei der Vollstreckungsbehörde
codes-state-held-for-authority-meaning = Die Vollstreckungsbehörde kann noch Einwände erheben.
codes-state-escalated = Beim Grundrechtsgremium
codes-state-escalated-meaning = Das Grundrechtsgremium entscheidet, ob der Vorgang weiter bearbeitet wird.
codes-state-withdrawn = Zurückgezogen
codes-state-withdrawn-meaning = Das Ersuchen wurde zurückgezogen, bevor etwas herausgegeben war.
codes-state-closed = Abgeschlossen
codes-state-closed-meaning = Die Datensätze sind geöffnet, und die Unterrichtung der Person ist geklärt.
codes-state-failed = Gescheitert
codes-state-failed-meaning = Der Vorgang ist genehmigt, aber zu viele Mitglieder geben ihren Teil nicht frei.
codes-category-subscriber = Telefonnummer eines Kontos
codes-category-identification = Daten zur Identifizierung, darunter IP-Adressen
codes-category-traffic = Verkehrsdaten, darunter IP-Adressen über einen Zeitraum
codes-purpose-identify = Eine Person identifizieren
codes-purpose-history = Die im Zeitverlauf benutzten Adressen feststellen
codes-purpose-search = Feststellen, wem eine Telefonnummer oder IP-Adresse gehört
codes-none = Keine: Es wird nur festgestellt, wer eine Nummer oder Adresse genutzt hat
codes-instrument-production = Europäische Herausgabeanordnung
codes-instrument-preservation = Europäische Sicherungsanordnung
codes-priority-routine = Gewöhnlich
codes-priority-high = Vorrangig
codes-priority-emergency = Notfall: Ein Leben ist in Gefahr
codes-committee-workflow = Bearbeitungsausschuss
codes-committee-legal-review = Rechtsausschuss
codes-seat-seat = Sitz

## codes, state: The states of a search.

codes-search-state-disclosed = Suche möglich
codes-search-state-disclosed-meaning = Der Empfänger kann feststellen, wer die Nummer oder Adresse genutzt hat.
codes-search-state-delivered = Suche erledigt
codes-search-state-delivered-meaning = Der Empfänger hat gesucht und kennt das Ergebnis.
codes-search-state-no-data = Nichts zu durchsuchen
codes-search-state-no-data-meaning = Aus dieser Zeit lassen sich keine Datensätze durchsuchen.
codes-search-state-failed = Die Suche ist genehmigt, aber zu viele Mitglieder wirken nicht daran mit.

## codes, refusal: A short description of a refusal code.

codes-refusal-authenticity = Echtheit nicht erwiesen
codes-refusal-invalid-issuing-authority = Behörde nicht zuständig
codes-refusal-incomplete = unvollständig
codes-refusal-manifest-errors = offensichtlicher Fehler
codes-refusal-insufficient-information = weitere Angaben nötig
codes-refusal-service-not-covered = Daten vom Gesetz nicht erfasst
codes-refusal-offence-not-covered = Straftat rechtfertigt keine Herausgabe
codes-refusal-overbroad = zu weit gefasst
codes-refusal-not-reachable-use-mla = nur über Rechtshilfe möglich
codes-refusal-conflict-of-law = Recht eines anderen Staates steht entgegen
codes-refusal-immunity-or-privilege = Immunität oder Vorrecht der Person
codes-refusal-press-or-expression = Presse- oder Meinungsfreiheit berührt
codes-refusal-political-offence = politische Straftat
codes-refusal-fundamental-rights = Grundrechte gefährdet
codes-refusal-ne-bis-in-idem = Person bereits verurteilt oder freigesprochen
codes-refusal-not-suspect = Person nicht beschuldigt
codes-refusal-data-not-held = keine solchen Daten vorhanden
codes-refusal-expired = Anordnung abgelaufen
codes-refusal-de-facto-impossibility = nicht ausführbar
codes-refusal-enforcing-authority = Einwand der Vollstreckungsbehörde
codes-refusal-duplicate = wiederholt eine frühere Anordnung

## codes, issuer: The role in which an order was issued.

codes-issuer-judge = Ein Richter oder eine Richterin
codes-issuer-court = Ein Gericht
codes-issuer-investigating-judge = Ein Ermittlungsrichter oder eine Ermittlungsrichterin
codes-issuer-prosecutor = Eine Staatsanwaltschaft
codes-issuer-police = Die Polizei
codes-issuer-agency = Eine andere staatliche Stelle
codes-issuer-grand-jury = Eine Grand Jury
codes-issuer-independent-authoriser = Eine unabhängige Genehmigungsstelle
codes-issuer-central-authority = Eine zentrale Behörde für Rechtshilfe

## codes, subject: The subject's role in the case, such as suspect or witness.

codes-subject-suspect = Beschuldigte Person
codes-subject-accused = Angeklagte Person
codes-subject-convicted = Verurteilte Person
codes-subject-victim = Opfer oder vermisste Person
codes-subject-witness = Zeuge oder Zeugin
codes-subject-unstated = Die Anordnung sagt es nicht

## codes, victim: The kind of person whose life is in danger.

codes-victim-child = Ein Kind
codes-victim-known-person = Eine oder mehrere bekannte Personen
codes-victim-public = Die Öffentlichkeit
codes-victim-subject = Die Person, der das Konto gehört

## codes, case type: A type of case.

codes-case-type-child-exploitation = Sexueller Missbrauch oder sexuelle Ausbeutung von Kindern
codes-case-type-corruption = Korruption
codes-case-type-cybercrime = Cyberkriminalität
codes-case-type-defamation = Üble Nachrede oder Verleumdung
codes-case-type-drugs = Betäubungsmittel
codes-case-type-harassment = Nachstellung oder Bedrohung
codes-case-type-hate-speech = Hassrede
codes-case-type-human-trafficking = Menschenhandel
codes-case-type-missing-person = Vermisste Person
codes-case-type-money-laundering = Geldwäsche
codes-case-type-fraud = Betrug
codes-case-type-sexual-abuse = Sexueller Missbrauch oder sexuelle Ausbeutung
codes-case-type-theft = Diebstahl
codes-case-type-terrorism = Terrorismus oder Gefahr für die öffentliche Sicherheit
codes-case-type-violence = Gewalttat
codes-case-type-other = Andere Art
codes-case-type-not-specified = Die Anordnung sagt es nicht

## codes, statement: Describes a logged statement, given its code.

codes-statement-called-back = hat die Behörde zurückgerufen
codes-statement-transcribed = hat die Abschrift unterschrieben
codes-statement-notified = hat die Vollstreckungsbehörde unterrichtet
codes-statement-enforcing-cleared = erklärt, dass die Vollstreckungsbehörde keine Einwände hat
codes-statement-enforcing-objected = erklärt, dass die Vollstreckungsbehörde Einwände hat
codes-statement-validated = hat die Bestätigung der Anordnung eingereicht
codes-statement-annulled = erklärt, dass ein Gericht die Anordnung aufgehoben hat
codes-statement-notice-settled = erklärt, dass die Unterrichtung der Person geklärt ist
codes-statement-withdrawn = erklärt, dass die Behörde die Anordnung zurückgezogen hat
codes-statement-mailbox-checked = erklärt, dass im Postfach weder eine Berichtigung noch eine Rücknahme liegt, damit die Anordnung ohne die Eingangsstelle beantwortet werden kann
codes-statement-reinstated = erklärt, dass die Anordnung doch nicht beendet ist

## codes, obstacle: Explains why a reviewer cannot decide on a case, given the approver's code for
## the reason.

codes-obstacle-decided = Für Ihren Platz wurde in diesem Vorgang bereits entschieden.
codes-obstacle-own-request = Sie haben dieses Ersuchen eingetragen, also müssen andere darüber entscheiden.
codes-obstacle-key-too-new = Einige dieser Datensätze sind älter als Ihr Passkey. Er gilt für sie nur in Ersuchen, die einen Tag nach seiner Zertifizierung eingetragen wurden. Entscheiden Sie mit einer älteren Schlüsseldatei („bailiwick review“), oder lassen Sie das Ersuchen später neu eintragen.
codes-obstacle-no-key = Die Vertrauensdatei Ihrer Organisation nennt Ihren Passkey nicht. Wenden Sie sich an die Person, die sie führt.
codes-obstacle-no-passkey = Sie haben hier keinen Passkey zum Entscheiden. Bitten Sie den Betreiber der Konsole um eine Einladung.
codes-obstacle-taken-back = Sie haben eine Entscheidung zurückgenommen. Um noch einmal dasselbe zu entscheiden, brauchen Sie Ihre Schlüsseldatei („bailiwick review“).
codes-obstacle-other = Derzeit haben Sie nichts zu entscheiden.

## decide: The texts of the page that asks for a signature.

decide-approval = { $accounts ->
    [0] Sie genehmigen die Herausgabe folgender Daten zu den genannten Konten: { $records }. Empfänger: { $recipient }. Ersuchende Behörde: { $authority } ({ $reference }).
    [one] Sie genehmigen die Herausgabe folgender Daten zu { $accounts } Konto: { $records }. Empfänger: { $recipient }. Ersuchende Behörde: { $authority } ({ $reference }).
   *[other] Sie genehmigen die Herausgabe folgender Daten zu { $accounts } Konten: { $records }. Empfänger: { $recipient }. Ersuchende Behörde: { $authority } ({ $reference }).
}

decide-refused-at-once = Ihr Ausschuss kann den Vorgang dann nicht mehr genehmigen: Er wird sofort abgelehnt.

decide-still-needed = { $needed ->
    [one] { $left ->
        [one] Ihr Ausschuss braucht dann noch { $needed } Genehmigung. { $left } Mitglied kann eine erteilen.
       *[other] Ihr Ausschuss braucht dann noch { $needed } Genehmigung. { $left } Mitglieder können eine erteilen.
    }
   *[other] { $left ->
        [one] Ihr Ausschuss braucht dann noch { $needed } Genehmigungen. { $left } Mitglied kann eine erteilen.
       *[other] Ihr Ausschuss braucht dann noch { $needed } Genehmigungen. { $left } Mitglieder können eine erteilen.
    }
}

decide-title = Entscheidung unterschreiben
decide-is-final = Sie können eine Entscheidung zurücknehmen, bis die Datensätze freigegeben sind oder der Vorgang abgelehnt ist. Danach ist sie endgültig.
decide-to-panel = Zuerst entscheidet das Grundrechtsgremium, ob der Vorgang weiter bearbeitet wird.
decide-take-back-title = Entscheidung zurücknehmen
decide-taken-back = Sie zählt dann nicht mehr. Um noch einmal dasselbe zu entscheiden, brauchen Sie Ihre Schlüsseldatei („bailiwick review“).
decide-answers = Ihre Antworten, deren Prüfsumme Sie unterschreiben
decide-sign = Mit Ihrem Passkey unterschreiben
decide-rule = Wird Ihr Sicherheitsschlüssel zu einem anderen Zeitpunkt verlangt, brechen Sie ab und rufen Sie uns an.
decide-back = Zurück zum Vorgang, ohne zu unterschreiben
decide-search-approval = Sie genehmigen, dass { $recipient } feststellt, wer die Telefonnummern und IP-Adressen im Ersuchen { $reference } ({ $authority }) genutzt hat. Es werden keine Datensätze herausgegeben.
decide-refusal = Sie lehnen das Ersuchen { $reference } ({ $authority }) ab. Ihr Grund: { $reason }.
decide-take-back = Sie nehmen Ihre Entscheidung über das Ersuchen { $reference } ({ $authority }) zurück.

## desk: The texts of an intake desk's pages.

desk-parts = Bereiche der Konsole
desk-tasks = Zu erledigen
desk-panel = Grundrechtsgremium
desk-orders = Anordnung eintragen
desk-task = Was zu tun ist
desk-contact = Kontakt laut Register
desk-no-tasks = Es ist nichts zu erledigen.
desk-no-panel = Kein Vorgang wartet auf das Grundrechtsgremium.
desk-panel-hint = Jedes Mitglied öffnet das Ersuchen hier, liest die Anordnung und entscheidet. Wurde die Anordnung nicht in dieser Konsole eingetragen, zeigt ein Ausschussmitglied sie Ihnen.
desk-more = Diese Liste zeigt nur die dringendsten Aufgaben. Es gibt weitere.
desk-going-on = Vorgänge, die auf andere warten
desk-drop = Legen Sie die Datei ab, die die Behörde geschickt hat, mit allen Anlagen.
desk-drop-again = Legen Sie die Anordnung zu diesem Ersuchen noch einmal ab, oder die berichtigte. Wählen Sie dann, was noch verlangt wird.
desk-unreadable = Diese Dateien enthalten keine Anordnung, die das Programm lesen kann
desk-readable = Es liest Nachrichten im Format ETSI TS 103 120 (XML oder JSON), Anordnungen, die mit diesem Programm unterschrieben wurden (JSON), und ausgefüllte Formulare (TOML oder JSON). Kam die Anordnung auf Papier oder als PDF, legen Sie den Scan oder das PDF ab und geben den Inhalt ein.
desk-files = Die Anordnung und ihre Anlagen
desk-files-hint = Eine E-Mail (.eml), ein PDF, ein Scan oder eine ETSI-Nachricht, zusammen bis 32 MB. Die Dateien werden als Vorgang aufbewahrt, und seine Frist läuft.
desk-read = Dateien lesen
desk-an-order = Eine Anordnung
desk-ready = Diese Anordnung kann eingetragen werden
desk-ready-again = Diese Anordnung wurde bereits eingetragen
desk-ready-hint = Sie ist unterschrieben, und es fehlt nichts.
desk-not-ready = Diese Anordnung kann noch nicht eingetragen werden
desk-unsigned = Die Behörde hat sie nicht unterschrieben, und die Regeln lassen nichts von dem, was beiliegt, als Ersatz zu. Senden Sie sie zur Unterschrift zurück, und tragen Sie dann die unterschriebene Datei als neue Anordnung ein.
desk-other-files = Sie nennt andere Dateien als die abgelegten. Legen Sie sie noch einmal mit allen Anlagen ab.
desk-no-paper = Legen Sie auch den Scan oder das PDF der Anordnung ab: Die Prüfsumme wird mit eingetragen.
desk-other-case = Sie hat ein anderes Aktenzeichen als das Ersuchen, das Sie ersetzen.
desk-said = Was darin steht
desk-asked-data = Verlangt
desk-found = Was gefunden würde
desk-remarks = Prüfen Sie das, bevor Sie weitermachen
desk-untried = Es wurde noch keine Regel geprüft: Es fehlen zu viele Angaben.
desk-would-refuse = Würde abgelehnt
desk-would-return = Wäre unvollständig
desk-would-ask = Ein Mensch entscheidet
desk-next = Was als Nächstes zu tun ist
desk-to-sign = Anordnung unterschreiben lassen
desk-to-sign-hint = Die zuständige Person der Behörde unterschreibt diese Datei auf ihrem eigenen Gerät und schickt sie zurück:
desk-take-order = Anordnung zum Unterschreiben herunterladen
desk-enter = Anordnung eintragen
desk-enter-hint = Über ein Ersuchen, das Sie selbst eingetragen haben, können Sie nicht entscheiden.
desk-search = Zuerst die Person suchen
desk-search-hint = Die Anordnung nennt jemanden mit einer Telefonnummer oder IP-Adresse. Beide Ausschüsse entscheiden, ob Sie feststellen dürfen, wem sie gehört. Danach führt Sie die Seite des Vorgangs weiter zur Anordnung.
desk-may-be-lost = Nach einem Systemausfall können solche Datensätze in { $places } verloren gegangen sein. Ein Konto, das keine zu haben scheint, hatte vielleicht welche, und eine Telefonnummer kann auf ein anderes Konto übergegangen sein. Die Antwort an die Behörde weist darauf hin.
desk-nobody-found = Die Suche hat niemanden gefunden. Dieser Befehl erstellt das Schreiben an die Behörde und nennt darin die Daten, die nicht durchsucht werden konnten. Ersetzen Sie ORDER durch die Datei der Anordnung:
desk-meant = Wen meint die Anordnung?
desk-place = In welchen Staaten
desk-place-hint = In jedem wird ein Ersuchen eingetragen und gesondert entschieden.
desk-leads = { $jurisdiction } ist für diese Anordnung federführend, daher wird sie dort mit oder ohne Datensätze eingetragen.
desk-lead-missing = { $jurisdiction } ist für diese Anordnung federführend. Solange Sie sie dort nicht eintragen, kann der Behörde nicht mitgeteilt werden, dass keine Daten vorliegen.
desk-panel-refused-part = Ein Grundrechtsgremium hat einen anderen Teil dieser Anordnung abgelehnt. Dieser Teil wurde deshalb nicht erfasst. Senden Sie die Ablehnung. Räumt die Behörde die Bedenken aus, erfassen Sie den abgelehnten Teil erneut, und diesen, sobald das Gremium zugestimmt hat.
desk-recipient = Wer die Datensätze erhält
desk-recipient-hint = Nur der Schlüssel dieses Empfängers öffnet sie.
desk-searcher = Wer die Suche ausführt
desk-searcher-hint = Nur der Schlüssel dieses Empfängers zeigt, wer gefunden wurde.
desk-dual = Wo ist das Verhalten außerdem strafbar?
desk-conflict = Verbietet das Recht eines anderen Staates die Herausgabe?
desk-protected = Ist die Person besonders geschützt?
desk-unchecked-hint = Lassen Sie das offen, gilt es als nicht geprüft, und die Anordnung kommt als unvollständig zurück.
desk-less = Weniger verlangen als die Anordnung
desk-less-hint = Entfernen Sie, was nicht erforderlich ist.
desk-cap = Höchstzahl der Datensätze
desk-cap-hint = Werden mehr gefunden, wird die Anordnung nicht eingetragen.
desk-entered = Die Anordnung ist eingetragen
desk-entered-again = Diese Anordnung war schon eingetragen
desk-search-entered = Die Suche ist eingetragen
desk-search-entered-again = Diese Suche war schon eingetragen
desk-not-entered = Hier wurde sie nicht eingetragen.
desk-before-restore = Diese Anordnung wurde vielleicht schon beantwortet, denn beim Einspielen einer Sicherung gingen frühere Ersuchen verloren. Prüfen Sie Ihre Akten und nehmen Sie das neue Ersuchen gegebenenfalls zurück.
desk-answered-before = Eine Anordnung dieser Behörde mit diesem Aktenzeichen wurde vor dem Einspielen einer Sicherung beantwortet. Nehmen Sie das neue Ersuchen zurück, wenn es dieselbe Anordnung betrifft.
desk-entered-nowhere = In keinem dieser Staaten wurde etwas eingetragen.
desk-partly-entered = Die Anordnung wurde nur zum Teil eingetragen
desk-enter-in = Anordnung in { $places } eintragen
desk-missing-hint = Dort kann es Datensätze geben, daher ist bis dahin jede Antwort außer einer Ablehnung eine Teilantwort. Lassen Sie einen Rechtsraum weg, sagt die Antwort nichts über ihn.
desk-look-up-again = Fehlgeschlagene Abfragen wiederholen
desk-leave-out = { $place } aus der Antwort weglassen
desk-not-applied = Zu dieser Anordnung ist schon ein Ersuchen offen, daher wurden Ihre Änderungen nicht übernommen. Um es zu berichtigen, ersetzen Sie es auf der Seite des Vorgangs.
desk-entered-yourself = Sie haben sie schon eingetragen: Es ist dasselbe Ersuchen.
desk-see-request = Ersuchen ansehen
desk-back-to-order = Zurück zur Anordnung
desk-nothing-to-do = Für Sie ist nichts zu tun.
desk-not-released = Die Mitglieder geben die Daten aus den folgenden Gründen nicht frei. Steht dort nicht, was zu tun ist, wenden Sie sich an die Administration beider Organisationen. Übersteigt der Vorgang ein Kontingent, kann sie es erhöhen. Der Vorgang geht dann ohne neue Genehmigungen weiter.
desk-release-hint = Dauert das länger als eine Viertelstunde, fragen Sie die Administration beider Organisationen. Das heutige Kontingent kann aufgebraucht sein. Sie kann es erhöhen, und um Mitternacht (UTC) beginnt es neu.
desk-findings = Offene Fragen beantworten
desk-findings-hint = Für die Prüfung fehlt eine Antwort, die beim Eintragen offen geblieben ist. Wurde hier eingetragen, wählen Sie „Weniger verlangen oder berichtigen“, legen Sie die Anordnung noch einmal ab und antworten Sie. Wurde mit einem Befehl eingetragen, führen Sie ihn noch einmal mit --findings aus.
desk-by-file = Mit Ihrem Passkey können Sie das nicht unterschreiben. Wer die passende Schlüsseldatei hat, kann es auf dem eigenen Gerät tun:
desk-by-file-yet = Mit Passkeys kann man das erst unterschreiben, wenn alle Server aktualisiert sind. Unterschreiben Sie bis dahin mit einer Schlüsseldatei auf dem eigenen Gerät:
desk-called = Angerufener Kontakt
desk-validation = Die Datei der bestätigenden Behörde
desk-state = Festhalten, was geschehen ist
desk-sign-statement = Erklärung unterschreiben
desk-ends = Danach wird zu diesem Ersuchen nichts mehr herausgegeben.
desk-ends-order = Danach wird zu dieser Anordnung in keinem Rechtsraum mehr etwas herausgegeben. Widerrufen können das nur zwei Personen gemeinsam, darunter eine aus der Rechtsprüfung.
desk-reinstates = Sobald zwei Personen dies binnen 72 Stunden erklärt haben, darunter eine aus der Rechtsprüfung, kann die Anordnung erneut erfasst werden. Sie wird dann neu geprüft.
desk-unread = Kein Ausschussmitglied hat diese Anordnung gelesen. Sehen Sie in der Anordnung selbst nach, ob sie nicht mehr geheim ist: Nach Ihrer Unterschrift kann jeder davon erfahren.
desk-look-again = In den ersten Minuten nach Ihrer Unterschrift wird nichts herausgegeben. Bitten Sie in dieser Zeit ein Ausschussmitglied, auf einem anderen Gerät nachzusehen: Seine Seite zu diesem Ersuchen zeigt, was unterschrieben wurde. Wollten Sie das nicht unterschreiben, ziehen Sie das Ersuchen zurück.
desk-panel-look-again = In den ersten Minuten nach Ihrer Unterschrift wird nichts herausgegeben. Bitten Sie in dieser Zeit ein Ausschussmitglied, auf einem anderen Gerät nachzusehen: Seine Seite zu diesem Ersuchen zeigt, was unterschrieben wurde. Wollten Sie das nicht unterschreiben, lassen Sie das Ersuchen von der Sachbearbeitung zurückziehen.
desk-stated = Ihre Erklärung steht im Protokoll
desk-stated-hint = Diese Seite zeigt, was daraus folgt.
desk-clear = Weitere Bearbeitung zulassen
desk-panel-final = Sie können nur einmal entscheiden: Diese Entscheidung lässt sich nicht ändern.
desk-answer-order = Weitere Dateien (selten nötig)
desk-answer-hint = Fügen Sie das Zertifikat der Behörde hinzu, falls sie nach der Anordnung eines geschickt hat.
desk-open-answer = Datensätze öffnen
desk-find = Feststellen, wem es gehört
desk-find-hint = Wer den Schlüssel des Empfängers hat, führt diesen Befehl aus und gibt Ihnen die Datei, die dabei entsteht. Legen Sie diese Datei hier zusammen mit der Anordnung ab: Dann können Sie die Anordnung zu der gefundenen Person eintragen.
desk-found-hint = Die Suche ist erfolgt. Wer den Schlüssel des Empfängers hat, gibt Ihnen die Datei mit dem Ergebnis. Legen Sie diese Datei hier zusammen mit der Anordnung ab: Dann können Sie die Anordnung zu der gefundenen Person eintragen.
desk-by-recipient = Auf dem Gerät des Empfängers:
desk-found-files = Die Datei aus der Suche, und die Anordnung mit allen Anlagen
desk-letter = An die Behörde schreiben
desk-letter-kind = Art des Schreibens
desk-plain-letter = Ein Brief
desk-annex = Das europäische Formular (Anhang III)
desk-own-language = Die Sprache der Behörde
desk-write = Schreiben erstellen
desk-letter-text = Text des Schreibens
desk-letter-edit-hint = Berichtigen Sie den Text bei Bedarf, und füllen Sie Lücken (______) aus. Eine Zeile aus === macht die Zeile darüber zur Überschrift, und [x] ist ein angekreuztes Kästchen. Ihre Änderungen werden hier nicht gespeichert. Bewahren Sie deshalb das PDF auf.
desk-download-pdf = Als PDF herunterladen
desk-unprintable = Das PDF kann diese Zeichen nicht darstellen. Entfernen Sie sie, oder laden Sie es erneut herunter, um stattdessen ihre Codes zu drucken:
desk-sent = Als versandt vermerken
desk-sent-hint = Der Fall bleibt mit seiner Frist unter „Zu erledigen“, bis Sie vermerken, dass die Antwort oder die Ablehnung an die Behörde versandt wurde.
desk-answer-due = Antwort an die Behörde bis
desk-send-answer = Antwort versenden
desk-send-answer-hint = Laden Sie die Antwort herunter, senden Sie sie an die Behörde und markieren Sie sie dann als gesendet.
desk-enter-again = Anordnung noch einmal eintragen
desk-enter-again-hint = Die Ausschussmitglieder beanstanden, wie dieses Ersuchen eingetragen wurde, und nicht die Anordnung: Der Behörde ist nichts mitzuteilen. Berichtigen Sie, was sie beanstanden, und legen Sie die Anordnung noch einmal ab.
desk-voided-hint = Die Regeln haben sich geändert, Datensätze wurden zurückgenommen oder eine Prüfung fehlt, und die Behörde wartet noch. Die nächste Seite enthält die ganze Anordnung und die früheren Feststellungen. Hat dieses Ersuchen weniger verlangt, schränken Sie es wieder ein. Danach unterschreiben alle das neue Ersuchen.
desk-was-narrowed = Das frühere Ersuchen umfasste nur einen Teil der Anordnung. Ich habe seinen Verlauf geprüft und unten nichts gewählt, was abgelehnt oder zurückgezogen wurde.
desk-done = Als erledigt vermerken
desk-replace = Weniger verlangen oder berichtigen
desk-replace-hint = Ein neues Ersuchen tritt an die Stelle dieses Ersuchens, und alle entscheiden neu.
desk-withdraw = Ersuchen zurückziehen
desk-withdraw-reason = Grund
desk-withdraw-hint = Er steht im Protokoll: Nennen Sie keine Namen.
desk-back-to-request = Zurück zum Vorgang
desk-encrypted-to = Verschlüsselt für das Zertifikat der Behörde:
desk-has-escapes = Das PDF kann einige Zeichen nicht darstellen und nennt stattdessen ihre Unicode-Codepunkte.

desk-counts = { $overdue ->
    [0] { $tasks ->
        [one] { $tasks } Aufgabe.
       *[other] { $tasks } Aufgaben.
    }
   *[other] { $tasks ->
        [one] { $tasks } Aufgabe, davon { $overdue } überfällig.
       *[other] { $tasks } Aufgaben, davon { $overdue } überfällig.
    }
}

desk-missing = { $count ->
    [one] 1 Angabe fehlt: Ergänzen Sie sie.
   *[other] { $count } Angaben fehlen: Ergänzen Sie sie.
}

desk-no-policy = Sie kommt aus { $jurisdiction }. Dafür hat diese Stelle keine Regeln.
desk-no-objection = Nach der Anordnung selbst zu urteilen, steht keine Regel von { $jurisdiction } entgegen.
desk-objections = Diese Regeln von { $jurisdiction } sind zu beachten:
desk-found-in = Es gibt Datensätze in { $jurisdictions }.
desk-none-in = Es gibt keine Datensätze in { $jurisdictions }.
desk-unknown-in = Keine Antwort von { $jurisdictions }: Auch dort kann es Datensätze geben.
desk-only-newest = Diese Abfrage zählt je Konto nur die neueste Adresse aus den Rechtsräumen, die die Anordnung annehmen.

desk-people-found = { $count ->
    [0] { $subject } ({ $jurisdiction }): Niemand wurde gefunden.
    [one] { $subject } ({ $jurisdiction }): 1 Konto wurde gefunden.
   *[other] { $subject } ({ $jurisdiction }): { $count } Konten wurden gefunden.
}

desk-meant-hint = Mehrere Konten haben { $subject } verwendet. Wissen Sie nicht, welches gemeint ist, fragen Sie die Behörde nach der genauen Uhrzeit.

desk-records-from = { $count ->
    [one] 1 Datensatz, { $first }
   *[other] { $count } Datensätze, { $first } – { $last }
}

desk-changed-meanwhile = „{ $field }“ wurde geändert, nachdem Sie diese Seite geöffnet haben. Ihre Eingabe „{ $value }“ wurde deshalb nicht gespeichert. Das Formular zeigt den gespeicherten Wert.
desk-entered-before = { $person } hat sie schon eingetragen: Es ist dasselbe Ersuchen.

desk-asked-elsewhere = { $count ->
    [one] 1 Ersuchen an anderer Stelle betrifft dieselben Konten oder dieselbe Anordnung.
   *[other] { $count } Ersuchen an anderer Stelle betreffen dieselben Konten oder dieselbe Anordnung.
}

desk-you-state = Sie erklären zum Ersuchen von { $authority } ({ $reference }): „{ $fact }.“
desk-panel-clears = Als Mitglied des Grundrechtsgremiums lassen Sie zu, dass die Ausschüsse über das Ersuchen von { $authority } ({ $reference }) entscheiden.
desk-panel-refuses = Als Mitglied des Grundrechtsgremiums lehnen Sie das Ersuchen von { $authority } ({ $reference }) ab. Ihr Grund: { $reason }.
desk-call = Rufen Sie { $contact } an. Wählen Sie nie eine Nummer aus der Anordnung: Wer eine Anordnung fälscht, schreibt die eigene hinein.

## desk_tables: The texts for enumerated values on an intake desk's pages: kinds of task, and the
## fields of an order with their options.

desk_tables-you-have-decided = Sie haben entschieden
desk_tables-decide-whether-request-goes = Entscheiden, ob das Ersuchen weiter bearbeitet wird
desk_tables-request-now-waits-other = Das Ersuchen wartet jetzt auf die Entscheidung weiterer Mitglieder des Gremiums.
desk_tables-read-order-before-answer = Lesen Sie die Anordnung, bevor Sie die Fragen beantworten. Steht sie nicht auf dieser Seite, lassen Sie sie sich von jemandem aus einem Ausschuss zeigen. Jedes Mitglied des Gremiums entscheidet für sich.
desk_tables-option-terms-violation = Ja
desk_tables-option-terms-violation-no = Nein
desk_tables-kind-phone = Telefonnummern
desk_tables-kind-ip = IP-Adressen
desk_tables-no = Nein
desk_tables-conflict-possible = Vielleicht: Das Grundrechtsgremium entscheidet
desk_tables-conflict-confirmed = Ja
desk_tables-i-have-checked = Ich habe es geprüft: nichts davon trifft zu

## desk_tables, task: The short title of an entry in the clerks' to-do list.

desk_tables-task-transcription = Abschrift unterschreiben
desk_tables-task-call-back = Behörde zurückrufen
desk_tables-task-correction = Behörde um Berichtigung bitten
desk_tables-task-signature = Unterschriebene Anordnung anfordern
desk_tables-task-notification = Vollstreckungsbehörde unterrichten
desk_tables-task-clearance = Nachfragen, ob die Vollstreckungsbehörde Einwände hat
desk_tables-task-panel = Entscheidung des Grundrechtsgremiums
desk_tables-task-validation = Bestätigung der Anordnung anfordern
desk_tables-task-letter = Der Behörde antworten

## desk_tables, how: The instructions for an entry in the clerks' to-do list, without the contact to
## call.

desk_tables-how-transcription = Die Person, die die Anordnung eingetragen hat, vergleicht sie noch einmal mit dem Original und unterschreibt. Danach ruft eine zweite Person die Behörde zurück.
desk_tables-how-call-back = Nehmen Sie die Nummer aus dem Behördenregister. Wer das Ersuchen eingetragen hat, darf nicht selbst anrufen. Wer anruft, hält die Antwort der Behörde fest und unterschreibt das.
desk_tables-how-correction = Erstellen Sie das Schreiben auf dieser Seite. Geht die berichtigte Anordnung ein, tragen Sie sie anstelle dieses Ersuchens ein.
desk_tables-how-signature = Vorher kann niemand das Ersuchen genehmigen. Geht die unterschriebene Anordnung ein, tragen Sie sie ein: Sie ersetzt die ohne Unterschrift.
desk_tables-how-notification = Senden Sie ihr die Bescheinigung über die Anordnung, und bestätigen Sie das mit Ihrer Unterschrift.
desk_tables-how-clearance = Die Datensätze werden herausgegeben, wenn ihre Frist abgelaufen ist. Antwortet sie vorher, halten zwei Personen die Antwort fest und unterschreiben das.
desk_tables-how-panel = Jedes Mitglied des Gremiums entscheidet für sich. Erst wenn genügend Mitglieder entschieden haben, wird das Ersuchen weiter bearbeitet.
desk_tables-how-validation = Eine andere Behörde muss die Anordnung mit ihrer Unterschrift bestätigen. Reichen Sie die Datei ein, die sie schickt.
desk_tables-how-letter = Erstellen Sie das Schreiben auf dieser Seite, und vermerken Sie nach dem Absenden, dass es versandt ist.

## desk_tables, field: The labels of an order's fields.

desk_tables-field-forum = Staat, der sie erlassen hat (etwa DE)
desk_tables-field-instrument = Art der Anordnung
desk_tables-field-legal-basis = Rechtsgrundlage
desk_tables-field-authority = Erlassende Behörde
desk_tables-field-officer = Wer sie unterschrieben hat
desk_tables-field-issuer = In welcher Funktion sie erlassen wurde
desk_tables-field-validator-kind = In welcher Funktion sie bestätigt wurde
desk_tables-field-validator-authority = Bestätigende Behörde, wie im Register
desk_tables-field-reference = Aktenzeichen
desk_tables-field-offence-code = Straftat
desk_tables-field-offence-label = Das vorgeworfene Verhalten in Worten
desk_tables-field-offence-maximum-years = Höchststrafe in Jahren
desk_tables-field-case-type = Art des Falls
desk_tables-field-subject-role = Rolle der Person im Verfahren
desk_tables-field-terms-violation = Verstößt das Verhalten gegen die Bedingungen Ihres Dienstes?
desk_tables-field-priority = Dringlichkeit
desk_tables-field-threat-victim = Wessen Leben in Gefahr ist
desk_tables-field-threat-statement = Worin die Gefahr besteht
desk_tables-field-issued-at = Erlassen am (UTC)
desk_tables-field-valid-from = Gültig ab (UTC)
desk_tables-field-valid-until = Gültig bis (UTC)
desk_tables-field-scope-subjects = Konten, Nummern und Adressen, jeweils in einer Zeile
desk_tables-field-scope-kinds = Welche Datensätze
desk_tables-field-scope-purpose = Zweck
desk_tables-field-scope-last-address = Welche IP-Adressen
desk_tables-option-last-address = Nur die letzte Adresse
desk_tables-option-last-address-no = Die eines Zeitraums
desk_tables-field-scope-from = Beginn des Zeitraums (UTC)
desk_tables-field-scope-to = Ende des Zeitraums (UTC)
desk_tables-field-law = Gemeinte Vorschrift
desk_tables-field-answer-by = Frist laut Anordnung (UTC)
desk_tables-field-scope-extent = Wie die Anordnung den Zeitraum beschreibt
desk_tables-extent-stated = Mit Beginn und Ende, oder gar nicht
desk_tables-extent-to-date = Ab einem Beginn „bis heute“
desk_tables-extent-all = Alle gespeicherten Adressen oder Nummern
desk_tables-extent-other = Anders, etwa „die letzten 30 Verbindungen“

## desk_tables, dual: The clerk's finding on dual criminality: whether the conduct is also an
## offence where the records are kept, and where the provider is established.

desk_tables-dual-where-records-where = Wo die Daten sind, und bei uns
desk_tables-dual-only-where-records = Nur wo die Daten sind
desk_tables-dual-only-where-we-are = Nur bei uns
desk_tables-dual-nowhere-else = Nirgends sonst

## desk_tables, protected: A class of specially protected people.

desk_tables-protected-journalist = Journalistin, Journalist oder deren Quelle
desk_tables-protected-lawyer = Anwältin oder Anwalt
desk_tables-protected-member-of-parliament = Mitglied eines Parlaments
desk_tables-protected-refugee = Flüchtling oder asylsuchende Person
desk_tables-protected-non-governmental = Nichtregierungsorganisation oder ihr Personal

## enrol: The texts of the pages for enrolling passkeys.

enrol-title = Passkeys erstellen
enrol-unknown-code = Dieser Code ist nicht gültig. Er lässt sich nur einmal und nur 24 Stunden lang verwenden: Bitten Sie um einen neuen.
enrol-code = Einladungscode
enrol-next = Weiter
enrol-first-step-1-4 = Schritt 1 von 4: Erstellen Sie den Passkey, mit dem Sie sich anmelden. Speichern Sie ihn auf diesem Computer.
enrol-first-step-2-4 = Schritt 2 von 4: Probieren Sie den Passkey aus, mit dem Sie sich anmelden.
enrol-second-step-3-4 = Schritt 3 von 4: Erstellen Sie den Passkey, der Ihre Entscheidungen unterschreibt. Halten Sie Ihren Sicherheitsschlüssel bereit.
enrol-second-step-4-4 = Schritt 4 von 4: Probieren Sie den Passkey aus, der Ihre Entscheidungen unterschreibt.
enrol-begin-one = Geben Sie den Code aus Ihrer Einladung ein. Danach erstellen Sie den Passkey, mit dem Sie sich anmelden.
enrol-only-step-1-2 = Schritt 1 von 2: Erstellen Sie Ihren Passkey. Speichern Sie ihn auf diesem Computer.
enrol-only-step-2-2 = Schritt 2 von 2: Probieren Sie Ihren Passkey aus.
enrol-made-one = Ihr Passkey ist erstellt. Sie können sich jetzt anmelden.
enrol-make = Passkey erstellen
enrol-try-it = Ausprobieren
enrol-made = Ihre Passkeys sind erstellt. Der zweite zählt, sobald die Vertrauensdateien ihn nennen.
enrol-send = Senden Sie diese Zeile an die Person, die die Vertrauensdatei Ihrer Organisation führt:
enrol-compare = Sie führt die Zeile aus und ruft Sie an. Vergleichen Sie am Telefon diese Ziffern und Buchstaben:
enrol-wait = Stimmen sie überein, wird Ihr Passkey eingetragen. Sie erfahren, ab wann er zählt.
enrol-sign-in = Anmelden

## enrolment: Why a new passkey cannot be enrolled.

enrolment-no-key = Ihr Browser oder Passwortmanager hat den öffentlichen Schlüssel nicht übergeben. Aktualisieren Sie ihn, oder speichern Sie den Passkey woanders.
enrolment-other-key = Der Schlüsseltyp dieses Passkeys wird nicht unterstützt. Verwenden Sie ein Gerät oder einen Passwortmanager mit ES256, EdDSA oder RS256.
enrolment-not-verified = Dieser Passkey hat nicht geprüft, wer Sie sind. Richten Sie eine PIN oder einen Fingerabdruck für ihn ein, und erstellen Sie ihn neu.
enrolment-not-present = Dieser Passkey hat ohne Ihre Bestätigung unterschrieben. Stellen Sie ihn so ein, dass er jedes Mal nachfragt, und erstellen Sie ihn neu.
enrolment-address = Dieser Passkey hat für eine andere Adresse als die der Konsole unterschrieben. Öffnen Sie die Konsole unter der Adresse aus Ihrer Einladung, und beginnen Sie von vorn.
enrolment-framed = Ihr Browser meldet, dass diese Seite in eine andere eingebettet ist. Öffnen Sie die Konsole in einem eigenen Tab, und erstellen Sie den Passkey neu.
enrolment-signature = Die Probeunterschrift passt nicht zum neuen Passkey oder zu dieser Seite. Erstellen Sie den Passkey neu, und wählen Sie beim Ausprobieren denselben.
enrolment-malformed = Ihr Gerät oder Passwortmanager hat in einer Form geantwortet, die der Standard für Passkeys nicht erlaubt. Aktualisieren Sie das Gerät oder Programm, oder speichern Sie den Passkey woanders.

## erasure: The texts for the pages that erase a user's records, and for the letter to the user.

erasure-erasure = Löschung
erasure-title = Datensätze eines Nutzers löschen
erasure-intro = Nutzen Sie diese Seite, wenn ein Nutzer die Löschung verlangt. Bevor etwas gelöscht wird, sehen Sie, wo es Datensätze gibt.
erasure-account = Konto-ID
erasure-account-hint = Die ID, unter der Ihr Dienst das Konto führt. Keine Telefonnummer.
erasure-account-error = Geben Sie die Konto-ID ein
erasure-is-number = Geben Sie die Konto-ID ein, keine Telefonnummer oder IP-Adresse
erasure-verified = Wer den Antrag stellt
erasure-is-owner = Ich habe geprüft, dass der antragstellenden Person dieses Konto gehört
erasure-verified-error = Bestätigen Sie, dass der Person das Konto gehört
erasure-language = Sprache des Schreibens an den Nutzer
erasure-effect = Das lässt sich nicht rückgängig machen. Datensätze, die eine Sicherung, ein offenes Ersuchen oder eine gesetzliche Pflicht schützt, werden gelöscht, sobald dieser Schutz endet.
erasure-found-in = Datensätze in
erasure-empty-in = Keine Datensätze in
erasure-unknown-in = Nicht prüfbar in
erasure-nowhere = Es wurden keine Datensätze gefunden. Prüfen Sie die Konto-ID, bevor Sie unterschreiben.
erasure-done = Der Antrag ist bearbeitet
erasure-done-hint = Laden Sie das Schreiben jetzt herunter, und drucken Sie diese Seite für Ihre Akte. Beides wird nicht aufbewahrt.
erasure-partly = Die Löschung ist nicht abgeschlossen. Starten Sie sie später erneut. Fehlgeschlagen in:
erasure-erased = Gelöscht
erasure-owed = Wegen gesetzlicher Pflicht behalten
erasure-held = Wegen Sicherung oder Ersuchen behalten
erasure-receipts = Belege im Protokoll
erasure-secret = Eine Sicherung oder ein offenes Ersuchen schützt einige Datensätze. Das Schreiben verrät das nicht. Sagen Sie es dem Nutzer nur, wenn Sie sicher sind, dass Sie es dürfen.
erasure-letter = Schreiben an den Nutzer
erasure-addressee = An die Inhaberin oder den Inhaber des Kontos
erasure-subject = Ihr Antrag auf Löschung
erasure-letter-erased = Wir haben Ihren Antrag nach Artikel 17 der Datenschutz-Grundverordnung (DSGVO) bearbeitet. Wir haben die Telefonnummern und IP-Adressen gelöscht, die wir zu Ihrem Konto protokolliert hatten, soweit wir sie nicht aufbewahren müssen.
erasure-letter-kept = Wenn wir einen Datensatz gesetzlich aufbewahren müssen oder er für Rechtsansprüche gebraucht wird (Artikel 17 Absatz 3 DSGVO), bleibt er verschlüsselt und wird automatisch gelöscht, sobald dieser Grund entfällt. Diesen Hinweis erhalten alle, die eine Löschung beantragen.
erasure-letter-rights = Sie haben das Recht, sich bei einer Aufsichtsbehörde zu beschweren und einen gerichtlichen Rechtsbehelf einzulegen (Artikel 77 und 79 DSGVO).

## errors: Why a service refused a call, or why a file or a field cannot be read.

errors-server-does-not-accept = Der Server nimmt das nicht an. Wenn Sie den Grund nicht erkennen, zeigen Sie dem Betreiber der Konsole die technischen Einzelheiten.
errors-colon = :
errors-only-search-result = Das ist das Ergebnis einer Suche: Legen Sie die Anordnung zusammen damit ab.
errors-empty-file = Die Datei ist leer.

## errors, explain read error: Explains why a file cannot be read as an order.

errors-read-error-too-long = Die Datei ist zu groß für eine Anordnung.
errors-read-error-other-kind = Die Datei ist keine Anordnung zur Herausgabe oder Sicherung von Daten.
errors-read-error-field = Ein Teil der Datei fehlt oder ist ungültig.
errors-read-error-other = Die Datei ist beschädigt oder hat ein Format, das dieses Programm nicht kennt.

## errors, field advice: Says what to enter into a field of the order form whose value is not valid.

errors-field-advice-scope-subjects = Beantworten Sie die Frage zu dieser Zeile oben auf der Seite.
errors-field-advice-instant = Geben Sie ein gültiges Datum mit Uhrzeit ein.
errors-field-advice-choice = Wählen Sie eine der Möglichkeiten.
errors-field-advice-offence-maximum-years = Geben Sie eine ganze Zahl ein, etwa 5. Lassen Sie das Feld leer, wenn die Anordnung keine nennt.
errors-field-advice-forum = Geben Sie das Kürzel eines Staates aus zwei Großbuchstaben ein, etwa DE.
errors-order-not-accepted = Die Anordnung kann wegen des Feldes „{ $field }“ nicht angenommen werden.
errors-field-advice-other = Verwenden Sie bis zu 64 Kleinbuchstaben, Ziffern und Bindestriche, ohne Leerzeichen und Umlaute.

## facts: The facts that a person can state about a request, on a button and in the signing prompt.

facts-confirmed = Die Behörde hat die Anordnung am Telefon bestätigt
facts-denied = Die Behörde hat die Anordnung nicht bestätigt
facts-notified = Die Vollstreckungsbehörde wurde unterrichtet
facts-cleared = Die Vollstreckungsbehörde hat keine Einwände
facts-objected = Die Vollstreckungsbehörde hat Einwände
facts-validated = Eine andere Behörde hat die Anordnung bestätigt
facts-validated-on-paper = Ich habe die schriftliche Bestätigung gelesen, und ihre Behörde hat sie mir am Telefon bekräftigt
facts-annulled = Ein Gericht hat die Anordnung aufgehoben
facts-notice-settled = Die Person wurde unterrichtet oder darf es jetzt werden
facts-transcribed = Was eingetragen wurde, entspricht dem Original
facts-compared = Ich habe die Kennungen und den Zeitraum mit dem Original verglichen, und sie stimmen überein
facts-withdrawn = Die Behörde hat die Anordnung zurückgezogen
facts-reinstated = Die Anordnung ist doch nicht beendet

## forms: The texts that several of the office's pages share.

forms-problem = Es gibt ein Problem
forms-back = Zurück
forms-continue = Weiter
forms-jurisdiction = Rechtsraum
forms-no-passkey = Sie haben keinen Passkey zum Unterschreiben. Bitten Sie Ihren Betreiber um eine Einladung.

## found: The result of a search.

found-other-users = Gezählt sind nur die besten Treffer für Port und Zeit. Konten, die die Adresse benutzt haben: { $all }. Davon mit anderen Ports: { $other }.
found-choose = Es wurde nichts eingetragen. Das Ergebnis lautet „Nicht zugeordnet“, und die Antwort steht auf der Seite des Vorgangs. Um dennoch die Daten eines Kontos anzufordern, gehen Sie zurück zur Anordnung und wählen Sie es aus.
found-nobody-selected = Hier wurde nichts erfasst. Sie haben kein Konto ausgewählt und keine Nummer oder Adresse, zu der hier jemand gefunden wurde.
found-not-attributed = { $subject } ist nicht zugeordnet: Wenn Sie kein Konto wählen, werden dazu keine Daten geöffnet.
found-left-out = Das Ersuchen lässt { $subject } aus, weil Sie kein Konto gewählt haben. Das Ergebnis lautet „Nicht zugeordnet“.
found-rivals = Diese Konten passen zu { $subject } nur durch Datensätze, die nach der Anordnung gespeichert wurden oder gefälscht sein können. Sie bleiben außen vor, wenn Sie sie nicht wählen.
found-new-search = Die Anordnung wurde geändert und braucht eine neue Suche. Öffnen Sie sie erneut.
found-outranked = { $subject }: Die in { $place } gefundenen Konten bleiben außen vor, weil ein anderer Rechtsraum einen besseren Treffer hat.
found-pending = Die Suche in { $place } kann einen besseren Treffer haben. Führen Sie sie nach der Genehmigung auf der Seite des Vorgangs aus. Lässt sie sich nicht abschließen, ziehen Sie sie zurück.
found-failed = Die Suche in { $place } wurde abgelehnt, nicht eingetragen oder nicht abgeschlossen. Ein Konto dort kann besser passen. Die Prüfenden erfahren das, und das Schreiben nennt es.
found-needs-time = { $address } hat weder eine Zeit noch einen Zeitraum. Ergänzen Sie Datum und Uhrzeit in der Zeile, oder geben Sie den Zeitraum der Anordnung an. Auch Zeiten, die mehr als eine Stunde auseinanderliegen, brauchen einen Zeitraum.

## holds: The texts for the pages about holds.

holds-holds = Sicherungen
holds-hold = Sicherung
holds-intro = Eine Sicherung schützt Datensätze vor dem Löschen. Sie gibt nichts heraus.
holds-none = Es gibt keine passenden Sicherungen.
holds-more = Nur die neuesten Sicherungen werden gezeigt. Ältere finden Sie mit der Suche.
holds-search-label = Aktenzeichen oder Behörde
holds-search = Suchen
holds-state = Stand
holds-asked-by = Beantragt von
holds-basis = Rechtsgrundlage und Aktenzeichen
holds-ends = Endet
holds-officer = Unterschrieben von
holds-unsigned = Dieses Ersuchen trägt keine digitale Signatur. Es wurde aus dem Schreiben der Behörde abgetippt.
holds-moderation = Moderationsfall
holds-entered-by = Eingetragen von
holds-received = Eingegangen
holds-account-count = Anzahl der Konten
holds-extensions = Genutzte Verlängerungen
holds-persons = Nötige Zustimmungen für den Beginn
holds-decisions = Unterschriebene Entscheidungen
holds-decision = Entscheidung
holds-reviewer = Ausschussmitglied
holds-your-decision = Ihre Entscheidung
holds-no-decision = Sie müssen zurzeit nichts unterschreiben.
holds-agree = Der Sicherung zustimmen
holds-refuse = Die Sicherung ablehnen
holds-extend = Die Sicherung verlängern
holds-release = Die Sicherung aufheben
holds-agree-effect = Sobald genug Ausschussmitglieder zugestimmt haben, bleiben die Datensätze bis zum unten genannten Zeitpunkt vor dem Löschen geschützt. Lesen kann sie dadurch niemand.
holds-refuse-effect = Eine abgelehnte Sicherung schützt die Datensätze nicht mehr. Sie werden gelöscht, wenn der Nutzer das verlangt hat oder ihre Speicherfrist abläuft.
holds-extend-effect = Verlängern Sie eine Sicherung nur, wenn die Behörde darum gebeten hat. Sobald genug Ausschussmitglieder unterschrieben haben, gilt sie bis zum unten genannten Zeitpunkt.
holds-release-effect = Sobald beide Ausschüsse unterschrieben haben, werden Datensätze gelöscht, die nur diese Sicherung bewahrt hat. Das lässt sich nicht rückgängig machen.
holds-decided = Ihre Entscheidung ist gespeichert
holds-decided-hint = Der Stand unten zeigt, ob noch weitere Ausschussmitglieder unterschreiben müssen.
holds-to-decide = Über eine Sicherung entscheiden
holds-to-join = Ein anderes Mitglied will eine Sicherung verlängern oder aufheben
holds-unagreed = Die Ausschüsse erinnern: Über die Sicherung ist noch nicht entschieden
holds-ending = Eine Sicherung endet bald
holds-ending-hint = Diese Sicherung endet bald. Wenn die Behörde die Datensätze noch braucht, muss sie eine Herausgabeanordnung schicken oder um Verlängerung bitten. Ausschussmitglieder unterschreiben die Verlängerung auf ihrer eigenen Seite.
holds-by-reviewers = Nur Ausschussmitglieder können eine Sicherung verlängern oder aufheben. Sagen Sie ihnen Bescheid, wenn die Behörde darum bittet.
holds-production = Herausgabeanordnung
holds-production-files = Die Herausgabeanordnung mit allen Anlagen
holds-production-hint = Beim Eintragen wird die Anordnung mit dieser Sicherung verknüpft.
holds-see-request = Zum verknüpften Ersuchen
holds-see-hold = Zur Sicherung
holds-see-holds = Zu allen Sicherungen
holds-entered-order = Oder ein schon eingetragenes Ersuchen verknüpfen
holds-entered-order-hint = Diese Ersuchen betreffen dieselben Konten.
holds-choose-request = Wählen Sie ein Ersuchen
holds-link = Ersuchen verknüpfen
holds-linked = Das Ersuchen ist mit der Sicherung verknüpft
holds-not-linked = Das Ersuchen konnte nicht mit der Sicherung verknüpft werden. Prüfen Sie, ob beide dieselben Konten nennen, und verknüpfen Sie es auf der Seite der Sicherung.
holds-cancel = Sicherung stornieren
holds-cancel-hint = Stornieren Sie eine Sicherung, die versehentlich eingetragen oder von der Behörde zurückgenommen wurde.
holds-cancelled = Die Sicherung ist storniert
holds-for-authority = Ersuchen einer Behörde eintragen
holds-for-moderation = Datensätze für einen Moderationsfall sichern
holds-accounts = Konto-IDs
holds-accounts-hint = Eine pro Zeile. Keine Telefonnummern oder IP-Adressen.
holds-accounts-error = Geben Sie 1 bis 256 Konto-IDs ein
holds-case-hint = Das Aktenzeichen Ihres eigenen Falls, ohne personenbezogene Daten.
holds-case-error = Geben Sie das Aktenzeichen des Moderationsfalls ein
holds-own-basis = Grundlage
holds-own-basis-hint = Zum Beispiel: Nutzungsbedingungen, Abschnitt 4.
holds-basis-error = Geben Sie die Grundlage der Sicherung ein
holds-waiting = Wartet auf die Ausschüsse
holds-waiting-means = Die Daten bleiben bis zur Entscheidung der Ausschüsse erhalten. Vorher bestätigt kein Schreiben die Sicherung.
holds-active = Aktiv
holds-extended = Verlängert
holds-active-means = Die Datensätze sind vor dem Löschen geschützt.
holds-with-order = Herausgabeanordnung eingetragen
holds-released = Aufgehoben
holds-refused = Abgelehnt
holds-no-records = Keine Datensätze
holds-withdrawn = Storniert
holds-expired = Abgelaufen
holds-ended-means = Diese Sicherung schützt keine Datensätze.
holds-for-reviewers = Ausschussmitglieder

## judgement

judgement-order = Die Anordnung
judgement-person = Die Rechte der Person
judgement-request = Dieses Ersuchen
judgement-genuine = Ist die Anordnung echt und rechtmäßig?
judgement-rights = Wahrt die Anordnung die Rechte der Person?
judgement-matches = Entspricht dieses Ersuchen dem Original, und beschränkt es sich auf das Nötige?
judgement-stands = Entspricht dieses Ersuchen dem Original, beschränkt es sich auf das Nötige, und bleiben Sie bei Ihrer Beurteilung der Anordnung?
judgement-compare = Vergleichen Sie jedes Konto, jede Nummer und jede Adresse Zeichen für Zeichen mit dem Original. Vergleichen Sie dann den Zeitraum.
judgement-finding = Befund
judgement-finding-sender = Es ist nicht bestätigt, dass die E-Mail von dieser Behörde stammt.
judgement-finding-unread = Eine ungelesene Nachricht könnte die Anordnung berichtigen oder zurücknehmen.
judgement-finding-owner = Ein Konto mit einer dieser Kennungen wurde gelöscht. Die Daten könnten daher einer anderen Person gehören.
judgement-finding-number = Ein Konto hat seine Telefonnummer möglicherweise aufgegeben oder ersetzt.
judgement-finding-unknown = Eine Abfrage war nicht möglich, daher sind einige Angaben auf dieser Seite unbekannt.
judgement-finding-rule = Eine Regel ist nicht erfüllt.
judgement-single-panel = Dieser Vorgang wurde dem Grundrechtsgremium vorgelegt, daher braucht jedes Kriterium eine eigene Antwort.
judgement-single-emergency = Dies ist ein Notfall. Fälscher setzen auf Eile, daher braucht jedes Kriterium eine eigene Antwort.
judgement-has-quorum = Ihr Ausschuss hat bereits genug Genehmigungen. Sie können noch entscheiden, müssen es aber nicht.
judgement-earlier = Sie haben diese Anordnung bereits beurteilt, und sie ist unverändert. Sie haben genehmigt:
judgement-judged = bereits beurteilt
judgement-new-people = Eine Suche hat die Personen dieses Ersuchens gefunden. Beurteilen Sie daher auch deren Rechte.
judgement-authority-cases = Alle Vorgänge dieser Behörde
judgement-statements = Unterschriebene Erklärungen
judgement-state = Anordnungsstaat
judgement-clerk = Feststellungen der erfassenden Person
judgement-dual = Die Tat ist auch am Ort der Daten und an unserem Sitz strafbar.
judgement-no-conflict = Kein Recht eines anderen Staates verbietet die Herausgabe.
judgement-unprotected = Ein besonderer Schutz der Person ist nicht bekannt.
judgement-kinds = Die Anordnung verlangt
judgement-other-targets = In der Anordnung, aber nicht in diesem Ersuchen
judgement-refuse = Dieses Ersuchen ablehnen
judgement-sign = Genehmigen und unterschreiben
judgement-despite = { $finding } Kann dem Ersuchen trotzdem stattgegeben werden?

## layout: The texts of the layout around every page, and of the error page.

layout-skip = Zum Inhalt springen
layout-signed-in = Angemeldet als
layout-sign-out = Abmelden
layout-languages = Sprache
layout-send-again = Noch einmal senden
layout-home = Zurück zur Startseite
layout-printed = Ausgedruckt für { $person }. Stand: { $at }.

## limits: The limit that a rule found exceeded.

limits-validity = Die Anordnung gilt vom { $from } bis zum { $until }.
limits-period-length = Er umfasst { $length }, unsere eigenen Regeln erlauben höchstens { $limit }.
limits-accounts = Betroffen sind { $count } Konten, unsere eigenen Regeln erlauben höchstens { $limit }.
limits-cap-too-high = Das Ersuchen lässt { $cap } Datensätze zu, die Regeln erlauben 1 bis { $limit }.
limits-selection = Gefunden wurden { $selected } Datensätze, die Grenze des Ersuchens liegt bei { $cap }.
limits-threshold = Die Höchststrafe in Jahren muss mindestens { $years } betragen.
limits-secrecy = Unsere eigenen Regeln erlauben höchstens { $days } Tage.
limits-wait = Als Eingang ist der { $arrival } angegeben, die Wartezeit endet daher am { $end }.
limits-validation = Die Frist beträgt { $hours } Stunden ab Eingang.
limits-minutes = Minuten
limits-hours = Stunden
limits-days = Tage
limits-decimal-separator = ,

## advice: What a clerk can do about a field that a rule refuses.

advice-compare = Vergleichen Sie dies mit dem Original. Stimmt beides überein, bitten Sie die Behörde um eine berichtigte Anordnung.
advice-ask = Sagt das Original dazu nichts, fragen Sie die Behörde. Raten Sie nicht.
advice-final = Prüfen Sie dies am Original. Trifft es zu, erhält die Behörde nach der Erfassung eine Ablehnung.
advice-no-victim-exception = Bei dieser Art von Anordnung machen die Regeln keine Ausnahme für einen Notfall zu einem Opfer, etwa einer vermissten Person. Die Vorgaben zur Straftat und zum Verstoß gegen die Nutzungsbedingungen gelten. Erfinden Sie nichts. Kann die Anordnung sie nicht erfüllen, rufen Sie jetzt die Behörde an.
advice-no-victim-exception-abroad = Ein anderer Rechtsraum, den diese Anordnung betrifft, macht keine Ausnahme für einen Notfall zu einem Opfer. Dort gelten die Vorgaben zur Straftat und zum Verstoß gegen die Nutzungsbedingungen. Erfinden Sie nichts. Kann die Anordnung sie nicht erfüllen, rufen Sie jetzt die Behörde an.
advice-authority = Prüfen Sie, ob es die richtige ist. Wenn ja, lassen Sie klären, ob Register und Regeln sie zulassen sollen.
advice-issuer = Eine Stelle mit weiteren Befugnissen, etwa ein Gericht, muss diese Anordnung erlassen oder validieren. Bitten Sie darum, sofern das Original es nicht schon zeigt.
advice-assistance = Die Behörde muss den Weg der Rechtshilfe nehmen. Die Ablehnung teilt ihr das mit.
advice-instrument = Diese Datensätze erfordern eine andere Art von Anordnung. Bitten Sie die Behörde darum, oder erfassen Sie nur, was diese Art erlaubt.
advice-less = Öffnen Sie beim Erfassen „Weniger verlangen als die Anordnung“, oder bitten Sie die Behörde, die Anordnung einzugrenzen.
advice-period = Bitten Sie die Behörde, einen Zeitraum zu nennen.
advice-time = Prüfen Sie Datum und Zeitzone. Stimmen sie, bitten Sie die Behörde um eine berichtigte Anordnung.
advice-law = Prüfen Sie diese Auswahl und die Art der Anordnung. Stimmt beides, fragen Sie die Behörde, welche Vorschrift die Anordnung erlaubt.
advice-future = Sagt die Anordnung „bis heute“, wählen Sie das und lassen das Ende leer. Prüfen Sie sonst die Zeitzone, oder erfassen Sie nur die vergangene Zeit.
advice-account = Bitten Sie die Behörde, das Konto zu nennen.

## question: A letter with questions about an order that has not been entered.

question-title = Bei der Behörde nachfragen
question-intro = Streichen Sie Fragen, die das Original beantwortet. Die Anordnung bleibt auf Ihrer Liste, und ihre Frist läuft. Eine Rückfrage sichert keine Datensätze.
question-reference = Wie lautet Ihr Aktenzeichen?
question-offence = Wegen welcher Straftat ermitteln Sie, und welches Verhalten wird der Person vorgeworfen?
question-period = Wir können die Datensätze eines Zeitraums oder die letzte IP-Adresse eines Kontos auswählen. Welchen Zeitraum betrifft Ihre Anordnung, oder genügt die letzte Adresse?
question-date = Ein Datum bei einer IP-Adresse lässt sich mit dem Tag oder mit dem Monat zuerst lesen. Welches Datum meinen Sie? Bitte schreiben Sie den Monat aus.
question-earlier-numbers = Eine Anordnung ohne Zeitraum erhält nur die aktuelle Telefonnummer, und ein geschlossenes oder gesperrtes Konto hat keine. Benötigen Sie auch frühere Nummern, und für welchen Zeitraum?

## mailed_file: The texts for files that arrive by e-mail.

mailed_file-encrypted = Diese Datei ist verschlüsselt. Öffnen Sie sie mit dem E-Mail-Programm, das den Schlüssel hat, und speichern Sie den Inhalt.
mailed_file-struck-out = GESTRICHEN:{" "}
mailed_file-hidden = VERBORGEN:{" "}
mailed_file-lost-format = In diesem Text können Streichungen oder die Nummern einer Liste fehlen. Laden Sie die E-Mail herunter, und lesen Sie sie in einem E-Mail-Programm.
mailed_file-not-opened = Diese Datei konnte nicht geöffnet werden, daher werden etwaige Dateien darin nicht angezeigt. Laden Sie die Seite neu, oder laden Sie die Datei zum Lesen herunter.
mailed_file-page = Faxseite
mailed_file-damaged-page = Diese Seite ist beschädigt, daher fehlen Teile oder sind falsch. Bitten Sie den Absender um eine neue Kopie, wenn es auf sie ankommt.
mailed_file-unreadable-page = Diese Seite kann nicht angezeigt werden. Laden Sie die Datei zum Lesen herunter, und prüfen Sie, ob spätere Seiten fehlen.

## moments: Dates, and the time that is left until a deadline.

moments-minutes = { $count ->
    [one] { $count } Minute
   *[other] { $count } Minuten
}

moments-hours = { $count ->
    [one] { $count } Stunde
   *[other] { $count } Stunden
}

moments-days = { $count ->
    [one] { $count } Tag
   *[other] { $count } Tagen
}

moments-due-in = in { $length }
moments-overdue-by = seit { $length } überfällig
moments-month-jan = Jan.
moments-month-feb = Feb.
moments-month-mar = März
moments-month-apr = Apr.
moments-month-may = Mai
moments-month-jun = Juni
moments-month-jul = Juli
moments-month-aug = Aug.
moments-month-sep = Sept.
moments-month-oct = Okt.
moments-month-nov = Nov.
moments-month-dec = Dez.

## offences: The names of offences. English pages show the code from the order instead.

offences-apostasy = Abfall vom Glauben
offences-attack-on-information-systems = Angriff auf Informationssysteme
offences-child-sexual-abuse = sexueller Missbrauch von Kindern
offences-criticism-of-the-government = Kritik an der Regierung
offences-defamation = üble Nachrede oder Verleumdung
offences-defamation-of-the-state = Verleumdung des Staates
offences-fraud = Betrug
offences-fraud-of-non-cash-payment = Betrug mit unbaren Zahlungsmitteln
offences-incitement = Aufstachelung zu Hass oder Straftaten
offences-insult = Beleidigung
offences-insulting-the-state = Verunglimpfung des Staates
offences-malicious-communication = böswillige Mitteilung
offences-other = andere Straftat
offences-press-offence = Pressedelikt
offences-rumours = Verbreitung von Gerüchten
offences-seditious-speech = aufrührerische Äußerung
offences-terrorist-offence = terroristische Straftat
offences-unlicensed-assembly = nicht genehmigte Versammlung

## order_case: The texts for the page that shows all requests of an order.

order_case-title = Vorgang öffnen
order_case-ready-title = Bereit zur Antwort
order_case-unmentioned = Die Behörde erfährt von diesem Teil erst, wenn der federführende geprüft ist
order_case-ready-meaning = Jede Kennung hat ihr Ergebnis. Ein Schreiben beantwortet die ganze Anordnung.
order_case-open-title = In Bearbeitung
order_case-open-meaning = Einige Teile sind nicht abgeschlossen. Die anderen können Sie als Teilantwort senden.
order_case-only-a-part = Jede ZIP-Datei betrifft nur einen Teil der Anordnung. Die Antwort oben betrifft alle Teile.
order_case-parts = Teile
order_case-part = Teil
order_case-search-in = Suche in { $jurisdiction }
order_case-records-in = Daten in { $jurisdiction }
order_case-targets = Was im Schreiben stehen wird
order_case-target = Kennung
order_case-opened = Ergebnis der geöffneten Daten
order_case-not-entered = Für einige Kennungen gibt es keinen Vorgang. Tragen Sie die Anordnung für sie ein, sonst steht im Schreiben, dass nicht gesucht wurde.
order_case-download = Antwort herunterladen
order_case-download-partial = Teilantwort herunterladen
order_case-annex-iii = Wird ein Teil einer Europäischen Anordnung abgelehnt, braucht die Behörde auch das Formular nach Anhang III. Eine Antwort per E-Mail enthält es. Wählen Sie sonst diesen Teil und erstellen Sie dort das Formular.

## overview: The texts of the overview of unanswered orders.

overview-title = Übersicht
overview-intro = Diese Anordnungen sind noch nicht beantwortet. Es zählt die gesetzliche Frist oder, wenn zuerst eine E-Mail zu lesen ist, die Frist dafür. Wählen Sie eine Zahl, um ihre Vorgänge zu sehen.
overview-by-step = Nach nächstem Schritt
overview-by-clerk = Nach zuständiger Person
overview-overdue = Überfällig
overview-within-a-day = Binnen eines Tages
overview-later = Später
overview-total = Gesamt
overview-all = Alle offenen Anordnungen
overview-unsorted = Ungesichtete E-Mails unbekannter Absender
overview-at-the-vaults = Wartet bei den Tresoren
overview-unknown-clerk = Derzeit nicht bekannt
overview-chosen = Ausgewählte Vorgänge
overview-none = Hier ist kein Vorgang mehr offen.
overview-more = In den Tresoren liegen mehr Ersuchen, als auf einmal gelesen werden. Manche nächsten Schritte sind daher unsicher, und anderswo eingetragene Anordnungen können fehlen.
overview-missing = Derzeit keine Antwort von { $jurisdictions }. Die nächsten Schritte der Vorgänge dort sind unsicher, und anderswo eingetragene Anordnungen können fehlen.

## page_errors: The texts of the error pages, which explain each error and how to recover from it.

page_errors-refused = Das hat nicht geklappt
page_errors-away-title = Derzeit keine Antwort
page_errors-away-advice = Der Server Ihrer Organisation antwortet nicht. Es wurde nichts entschieden. Versuchen Sie es in einer Minute noch einmal.
page_errors-expired-title = Diese Seite ist abgelaufen
page_errors-expired-advice = Sie war länger als zehn Minuten geöffnet oder wurde schon benutzt. Es ist nichts geschehen. Beginnen Sie von vorn.
page_errors-ended-title = Diese Seite ist abgelaufen
page_errors-ended-advice = Sie wurde eine halbe Stunde lang nicht benutzt. Es ist nichts geschehen. Schließen Sie diesen Tab, und beginnen Sie neu mit dem Symbol von Bailiwick oder „bailiwick review look“.
page_errors-not-verified-title = Ihr Schlüssel hat nicht geprüft, wer Sie sind
page_errors-not-verified-advice = Es ist nichts geschehen. Richten Sie eine PIN oder einen Fingerabdruck für den Schlüssel ein, und unterschreiben Sie noch einmal.
page_errors-not-verified-signature-does-title = Die Unterschrift zählt nicht
page_errors-not-verified-signature-does-advice = Es ist nichts geschehen. Beginnen Sie noch einmal auf der Seite dieser Konsole. Wiederholt es sich, rufen Sie uns an.
page_errors-unknown-passkey-title = Unbekannter Passkey
page_errors-unknown-passkey-advice = Dieser Passkey ist dafür nicht eingetragen. Wenn Sie zwei haben, verwenden Sie den anderen.
page_errors-not-found-title = Diese Seite gibt es nicht
page_errors-not-found-advice = Vielleicht ist die Adresse falsch, oder der Vorgang betrifft Ihre Organisation nicht.
page_errors-malformed-title = Dieses Formular ist nicht lesbar
page_errors-malformed-advice = Es ist nichts geschehen. Laden Sie die Seite neu, und versuchen Sie es noch einmal.
page_errors-no-validator-title = Das ist nicht die Kennung einer Behörde
page_errors-no-validator-advice = Es ist nichts geschehen. Suchen Sie die bestätigende Behörde im Register, und geben Sie ihre Kennung ein.
page_errors-no-validation-title = Keine Bestätigung in dieser Datei
page_errors-no-validation-advice = Es ist nichts geschehen. Bitten Sie die bestätigende Behörde um die Datei, die sie unterschrieben hat.
page_errors-too-large-title = Diese Dateien sind zu groß
page_errors-too-large-advice = Zusammen dürfen sie höchstens 32 MB haben. Es wurde nichts aufbewahrt. Legen Sie die Anordnung allein ab, oder bitten Sie die Behörde um einen kleineren Scan.
page_errors-too-many-files-title = Es sind zu viele Dateien
page_errors-too-many-files-advice = Eine Anordnung darf bis zu 64 Dateien haben. Nichts wurde gespeichert. Fassen Sie die Seiten eines Scans in einem PDF zusammen, und legen Sie die Dateien erneut ab.
page_errors-foreign-title = Das hat eine andere Seite gesendet
page_errors-foreign-advice = Es ist nichts geschehen. Öffnen Sie die Konsole unter ihrer eigenen Adresse. Kam das für Sie unerwartet, rufen Sie uns an.
page_errors-other-name-title = Andere Adresse
page_errors-other-name-advice = Diese Konsole antwortet nur unter ihrer eigenen Adresse:
page_errors-not-allowed-title = Sie haben keinen Zugang
page_errors-not-allowed-advice = Sie sind angemeldet, aber Ihre Organisation hat Ihnen nicht die Rolle gegeben, die diese Seite verlangt. Wenn Sie neu sind, bitten Sie um Ihren Eintrag in der Vertrauensdatei.
page_errors-unconfirmed-title = Unterschrieben, aber noch nicht bestätigt
page_errors-unconfirmed-advice = Der Server Ihrer Organisation hat nicht geantwortet. Senden Sie dieselbe Unterschrift noch einmal: Sie zählt nur einmal. Unterschreiben Sie kein zweites Mal.

## passkey: The messages that the page's script shows about passkeys, mostly for errors in the
## browser.

passkey-cancelled = Es ist nichts geschehen: Sie haben abgebrochen, oder es hat zu lange gedauert. Versuchen Sie es noch einmal.
passkey-address = Unter dieser Adresse funktionieren Passkeys nicht. Öffnen Sie die Konsole unter ihrer üblichen Adresse.
passkey-unable = Dieser Browser unterstützt keine Passkeys. Verwenden Sie einen aktuellen.
passkey-failed = Das hat nicht funktioniert. Versuchen Sie es noch einmal, oder rufen Sie uns an.
passkey-script = In Ihrem Browser sind Skripte abgeschaltet. Passkeys brauchen sie.
passkey-development = Mit dem Entwicklungs-Passkey unterschreiben

## queue: The texts of the reviewer's queue.

queue-title = Vorgänge, über die Sie entscheiden
queue-title-all = Alle offenen Vorgänge
queue-next = Als Nächstes
queue-open = Vorgang öffnen
queue-emergency = Notfall
queue-mine = Zu entscheiden
queue-all = Offene Vorgänge
queue-due = Frist
queue-case = Behörde und Aktenzeichen
queue-wanted = Verlangte Daten
queue-more = Weitere Vorgänge
queue-none = Es gibt keine offenen Vorgänge.
queue-none-own = Kein Vorgang wartet auf Sie.
queue-missing = Derzeit keine Antwort von { $jurisdictions }: Vorgänge von dort fehlen in dieser Liste.

queue-counts = { $overdue ->
    [0] { $open ->
        [one] { $open } offener Vorgang.
       *[other] { $open } offene Vorgänge.
    }
   *[other] { $open ->
        [one] { $open } offener Vorgang, davon { $overdue } überfällig.
       *[other] { $open } offene Vorgänge, davon { $overdue } überfällig.
    }
}

queue-records = { $count ->
    [one] { $count } Datensatz
   *[other] { $count } Datensätze
}

## reasons: The explanations of why a rule does not pass.

reasons-look-alike-authority = Die Behörde heißt fast wie eine zugelassene, ist aber eine andere.
reasons-authority-not-listed = Die Behörde steht nicht auf der Liste der zugelassenen Behörden.
reasons-other-authority-named = Die Anordnung nennt eine andere Behörde.
reasons-authority-not-registered = Die Behörde steht nicht in unserem Register.
reasons-other-authority-registered = Der Eintrag im Register gehört zu einer anderen Behörde.
reasons-authority-not-confirmed = Der Eintrag der Behörde im Register dieses Rechtsraums ist nicht wirksam.
reasons-authority-inactive = Die Behörde ist noch nicht oder nicht mehr zugelassen.
reasons-authority-without-key = Im Register steht kein Schlüssel dieser Behörde.
reasons-order-unsigned = Die Anordnung ist nicht unterschrieben und kann daher nicht genehmigt werden.
reasons-officer-not-registered = Wer unterschrieben hat, steht nicht in unserem Register.
reasons-other-officer-registered = Der Eintrag im Register gehört zu einer anderen Person.
reasons-officer-of-other-authority = Wer unterschrieben hat, gehört zu einer anderen Behörde.
reasons-officer-inactive = Wer unterschrieben hat, ist noch nicht oder nicht mehr zugelassen.
reasons-other-key-signed = Die Anordnung ist mit einem anderen Schlüssel unterschrieben als dem der genannten Person.
reasons-emergency-unsigned = In einem Notfall muss die genannte Person die Anordnung selbst unterschreiben. Das hat sie nicht getan.
reasons-seal-not-accepted = Die Anordnung trägt nur das Siegel der Behörde. Die Regeln verlangen die Unterschrift der genannten Person.
reasons-sealed-files-to-compare = Das Siegel der Behörde gilt für die beigefügten Dateien. Steht in der Anordnung dasselbe?
reasons-seal-may-be-revoked = Das Siegel der Behörde gilt für die beigefügten Dateien. Steht in der Anordnung dasselbe? Ob das Siegel widerrufen wurde, ist nicht bekannt.
reasons-call-back-not-accepted = Die Anordnung wurde vom Original abgeschrieben, und die Regeln lassen dafür keinen Rückruf zu.
reasons-transcription-unsigned = Die Person, die die Anordnung eingetragen hat, hat die Abschrift nicht unterschrieben.
reasons-transcription-to-compare = Die Anordnung wurde abgeschrieben und von der Behörde im Rückruf bestätigt. Entspricht sie dem Original?
reasons-validator-not-called-back = Die bestätigende Behörde hat die Anordnung nicht im Rückruf bestätigt.
reasons-receipt-unknown = Der Zeitpunkt des Eingangs ist nicht bekannt.
reasons-arrival-shortens-wait = Laut Eintrag ist die Anordnung schon früher eingegangen. Das verkürzt die Wartezeit für Einwände der Vollstreckungsbehörde. Prüfen Sie das Datum anhand des Originals.
reasons-policy-not-in-force-at-receipt = Die Regeln galten beim Eingang noch nicht.
reasons-instrument-unknown = Die Regeln dieses Staates kennen diese Art von Anordnung nicht.
reasons-instrument-not-for-category = Mit dieser Art von Anordnung können solche Daten nicht verlangt werden.
reasons-issuer-in-other-role = Laut Register handelt die Behörde in einer anderen Eigenschaft.
reasons-authority-not-competent = Die Behörde ist für solche Daten nicht zuständig.
reasons-subject-access-by-authority = Nur die eigene Stelle des Anbieters darf das Auskunftsersuchen eines Nutzers weitergeben.
reasons-office-with-other-instrument = Die eigene Stelle des Anbieters darf nur Auskunftsersuchen von Nutzern weitergeben.
reasons-not-a-drill = Eine Übung braucht die Behörde und die Anordnungsart für Übungen und darf nur nach erfundenen Konten fragen.
reasons-not-a-drill-account = Eine Übung darf nur nach einem Konto fragen, das sie selbst erfunden hat.
reasons-issuer-not-allowed = Wer die Anordnung erlassen hat, darf solche Daten nicht verlangen.
reasons-validator-missing = Keine zuständige Stelle hat die Anordnung bestätigt.
reasons-validator-not-allowed = Die bestätigende Stelle darf solche Daten selbst nicht verlangen.
reasons-validator-not-verified = Die Unterschrift der bestätigenden Stelle wurde nicht geprüft.
reasons-documents-missing = Es liegt kein Dokument bei.
reasons-documents-differ = Die beigefügten Dokumente sind nicht die genannten, oder sie wurden verändert.
reasons-signed-outside-certificate = Das Zertifikat war nicht gültig, als unterschrieben wurde.
reasons-signed-before-issue = Die Anordnung wurde unterschrieben, bevor sie erlassen war.
reasons-order-not-valid-yet = Die Anordnung gilt noch nicht.
reasons-order-expired = Die Anordnung gilt nicht mehr.
reasons-legal-basis-missing = Die Rechtsgrundlage ist nicht angegeben.
reasons-other-legal-basis = Die Anordnung nennt eine andere Rechtsgrundlage.
reasons-legal-basis-unknown = Diese Art von Anordnung beruht nicht auf der genannten Rechtsgrundlage.
reasons-reference-missing = Das Aktenzeichen ist nicht angegeben.
reasons-other-reference = Die Anordnung nennt ein anderes Aktenzeichen.
reasons-offence-missing = Die Straftat ist nicht angegeben.
reasons-conduct-not-described = Die Tat ist nicht beschrieben.
reasons-earlier-not-looked-up = Niemand hat nach früheren Ersuchen gesucht.
reasons-answered-before = Dieselbe Behörde hat im selben Verfahren schon dasselbe Ersuchen gestellt. Es ist noch offen, oder seine Daten wurden freigegeben.
reasons-order-ended = Diese Anordnung wurde zurückgenommen, aufgehoben, beanstandet oder nicht rechtzeitig validiert. Wurde das irrtümlich erklärt, können zwei Personen es widerrufen. Eine von ihnen muss dem Rechtsausschuss angehören.
reasons-other-order-ended = Seit dem Erlass dieser Anordnung wurde in derselben Sache eine Anordnung zurückgenommen, aufgehoben, beanstandet oder nicht rechtzeitig validiert. Prüfen Sie, ob dies eine andere Anordnung oder ein nicht beanstandeter Teil ist und ob sie noch gilt.
reasons-ending-cleared = Seit dem Erlass dieser Anordnung wurde in derselben Sache eine Anordnung zurückgenommen, aufgehoben, beanstandet oder nicht rechtzeitig validiert. Das Grundrechtsgremium hat diese zugelassen. Prüfen Sie, ob sie noch gilt.
reasons-ended-after-entry = In derselben Sache ist eine Anordnung beendet, und das Grundrechtsgremium hat das nicht gesehen. Ist dies eine andere Anordnung, ziehen Sie das Ersuchen zurück und erfassen Sie sie erneut.
reasons-ending-for-reviewers = Seit dem Erlass dieser Anordnung wurde in derselben Sache eine Anordnung zurückgenommen, aufgehoben, beanstandet oder nicht rechtzeitig validiert. Es gibt kein Grundrechtsgremium. Prüfen Sie daher, ob dies eine andere Anordnung ist und ob sie noch gilt.
reasons-ended-after-approval = In derselben Sache ist eine Anordnung beendet worden, nachdem über dieses Ersuchen entschieden wurde. Ist dies eine andere Anordnung, ziehen Sie das Ersuchen zurück und erfassen Sie sie erneut.
reasons-asked-elsewhere = Dieselbe Anordnung oder dieselbe Person war Gegenstand eines anderen Ersuchens.
reasons-last-address-asked-before = Schon ein früheres Ersuchen verlangte die letzte IP-Adresse dieser Person. Mehrere solche Anordnungen ergeben einen Verlauf.
reasons-repeated-after-retraction = Dies wiederholt ein früheres Ersuchen in derselben Sache. Seitdem wurden Datensätze zurückgenommen oder wiederhergestellt, daher kann die Antwort darauf falsch gewesen sein.
reasons-no-emergency-for-category = Für solche Daten sehen die Regeln kein Notfallverfahren vor.
reasons-threat-missing = Die Anordnung nennt keine Gefahr.
reasons-emergency-officer-unknown = Wer unterschrieben hat, steht nicht im Register.
reasons-not-called-back-yet = Die Behörde wurde noch nicht zurückgerufen.
reasons-not-called-back = Die Behörde wurde nicht zurückgerufen.
reasons-called-back-by-enterer = Die Behörde wurde von derselben Person zurückgerufen, die das Ersuchen eingetragen hat.
reasons-called-back-elsewhere = Die Behörde wurde nicht unter der Nummer aus dem Register zurückgerufen.
reasons-call-back-not-confirmed = Die Behörde hat die Anordnung am Telefon nicht bestätigt.
reasons-too-many-emergencies = Dieselbe Person hat heute zu viele Notfälle gemeldet.
reasons-first-order-is-emergency = Es ist die erste Anordnung dieser Person, und sie beruft sich auf einen Notfall.
reasons-too-many-unsigned-emergencies = Diese Behörde hat heute mehr Notfälle ohne Unterschrift der zuständigen Person geschickt, als die Regeln erlauben.
reasons-emergency-by-call-back = Dieser Notfall trägt weder eine elektronische Unterschrift noch ein Siegel. Nur ein Anruf bei der Behörde bestätigt ihn.
reasons-no-validation-timer = Für die spätere Bestätigung ist keine Frist gesetzt.
reasons-validation-too-late = Die Frist für die Bestätigung ist länger, als die Regeln erlauben.
reasons-validation-missed = Die Frist ist abgelaufen, und keine Bestätigung der Anordnung ist vermerkt.
reasons-enforcing-not-notified = Die Vollstreckungsbehörde wurde nicht unterrichtet.
reasons-enforcing-objects = Die Vollstreckungsbehörde erhebt Einwände.
reasons-enforcing-may-object = Die Vollstreckungsbehörde kann noch Einwände erheben.
reasons-notice-missing = Es ist nicht vermerkt, ob die Person unterrichtet wird.
reasons-provider-does-not-inform = Nach diesen Regeln unterrichtet nicht der Anbieter die Person.
reasons-order-has-gag = Die Anordnung verbietet, die Person zu unterrichten.
reasons-other-gag = Das vermerkte Verbot, die Person zu unterrichten, ist nicht das der Anordnung.
reasons-gag-too-long = Das Verbot, die Person zu unterrichten, gilt länger, als die Regeln erlauben.
reasons-hold-missing = Die Datensätze sind nicht vor dem Löschen geschützt.
reasons-hold-not-yet = Die Datensätze sind noch nicht vor dem Löschen geschützt.
reasons-hold-ended = Die Datensätze sind nicht mehr vor dem Löschen geschützt.
reasons-scope-empty = Das Ersuchen verlangt nichts.
reasons-subject-nil = Eines der Konten ist nicht angegeben.
reasons-kinds-missing = Es ist nicht angegeben, welche Datenarten verlangt werden.
reasons-asked-twice = Dieselben Daten eines Kontos werden zweimal verlangt.
reasons-window-reversed = Ein Zeitraum endet, bevor er beginnt.
reasons-window-in-future = Der Zeitraum reicht in die Zukunft.
reasons-several-kinds-of-identifier = Eine Nummer oder Adresse kann nur unter einer Datenart gesucht werden.
reasons-window-too-long = Der Zeitraum ist länger, als die Regeln erlauben.
reasons-identification-over-history = Es soll nur jemand identifiziert werden, aber der Zeitraum ist so lang, dass er einen Verlauf ergibt.
reasons-address-not-public = Eine der IP-Adressen ist nicht öffentlich.
reasons-instant-missing = Zu einer IP-Adresse fehlt die genaue Uhrzeit.
reasons-instant-in-future = Die Uhrzeit zu einer IP-Adresse liegt in der Zukunft.
reasons-port-zero = Als Port einer IP-Adresse ist null angegeben.
reasons-port-missing = Eine der IP-Adressen teilen sich mehrere Personen, und ihr Port fehlt.
reasons-port-may-be-missing = Der Port einer IP-Adresse fehlt, und niemand weiß, ob mehrere Personen sie teilen.
reasons-subjects-missing = Das Ersuchen nennt kein Konto.
reasons-too-many-subjects = Das Ersuchen betrifft mehr Konten, als die Regeln erlauben.
reasons-cap-out-of-range = Die Höchstzahl der Datensätze ist null oder höher, als die Regeln erlauben.
reasons-more-than-cap = Es wurden mehr Datensätze gefunden, als das Ersuchen zulässt.
reasons-search-not-allowed = Die Regeln erlauben es nicht, jemanden über eine solche Nummer oder Adresse zu suchen.
reasons-number-for-account = Eine Telefonnummer ist keine Kontokennung.
reasons-address-for-account = Eine IP-Adresse ist keine Kontokennung.
reasons-several-people = Eine Nummer oder Adresse steht für mehr Personen, als die Regeln erlauben.
reasons-kind-not-allowed = Die Regeln lassen eine der verlangten Datenarten nicht zu.
reasons-kind-not-of-instrument = Diese Art von Anordnung lässt eine der verlangten Datenarten nicht zu.
reasons-last-address-not-allowed = Die Richtlinie lässt keine Anordnung für die letzte IP-Adresse zu. Die Anordnung muss einen Zeitraum nennen.
reasons-purpose-not-of-instrument = Für diesen Zweck ist diese Art von Anordnung nicht vorgesehen.
reasons-policy-of-other-state = Diese Regeln sind die eines unbeteiligten Staates.
reasons-forum-never-answered = Anordnungen dieses Staates werden nie beantwortet.
reasons-forum-does-not-reach = Dieser Staat darf hier gespeicherte Daten nicht unmittelbar verlangen.
reasons-instrument-needs-assistance = Diese Art von Anordnung läuft über die Rechtshilfe.
reasons-instrument-does-not-reach = Mit dieser Art von Anordnung können hier gespeicherte Daten nicht unmittelbar verlangt werden.
reasons-decided-by-stranger = Eine Entscheidung ist mit einem Schlüssel unterschrieben, der niemandem auf diesem Platz gehört.
reasons-decided-by-enterer = Wer das Ersuchen eingetragen hat, hat auch entschieden.
reasons-person-decided-twice = Eine Person hat zweimal entschieden.
reasons-slot-decided-twice = Für einen Platz wurde zweimal entschieden.
reasons-quorum-missing = In mindestens einem der Ausschüsse fehlen Genehmigungen.
reasons-other-policies = Das Ersuchen beruht auf einer anderen Fassung der Regeln als unserer.
reasons-policy-not-in-force = Die Regeln gelten noch nicht.
reasons-other-leaf = Der Eintrag im Protokoll gehört zu einem anderen Ersuchen oder ist noch nicht bestätigt.
reasons-not-logged = Es wurde nicht geprüft, ob das Ersuchen im Protokoll steht.
reasons-other-recipient-key = Der Schlüssel ist nicht der des Empfängers, den wir kennen.
reasons-other-recipient-certificate = Das Zertifikat ist nicht das des Empfängers, den wir kennen.
reasons-recipient-not-for-authority = Der Empfänger darf für diese Behörde nichts entgegennehmen.
reasons-recipient-not-for-searches = Der Empfänger darf keine Suchen empfangen. Ergänzen Sie „searches = true“ bei seinem Eintrag in der Vertrauensdatei jedes Mitglieds.
reasons-offence-too-minor = Für solche Daten ist die Straftat nicht schwer genug.
reasons-sentence-not-stated = Die Anordnung nennt die Höchststrafe nicht, die für diese Datenkategorie anzugeben ist.
reasons-dual-criminality-not-looked-up = Niemand hat geprüft, ob die Tat auch hier strafbar ist.
reasons-no-offence-here = Die Tat ist dort, wo die Daten liegen oder der Anbieter sitzt, nicht strafbar.
reasons-offence-never-answered = Wegen einer solchen Straftat wird nichts herausgegeben.
reasons-speech-offence = Bei der Straftat geht es um Äußerungen oder um Politik.
reasons-panel-decides-case-type = Über solche Fälle entscheidet das Grundrechtsgremium.
reasons-panel-decides-forum = Über alle Fälle dieses Staates entscheidet das Grundrechtsgremium.
reasons-panel-elsewhere = Ein anderer Rechtsraum, der diese Anordnung annimmt, würde sie dem Grundrechtsgremium vorlegen. Das sagt nichts darüber, wo Datensätze liegen.
reasons-no-terms-violation = Die Tat verstößt nicht gegen die Nutzungsbedingungen.
reasons-subject-convicted = Die Person ist schon verurteilt. Geht es darum, die Strafe zu vollstrecken?
reasons-subject-is-victim = Die Person ist das Opfer eines Notfalls.
reasons-victim-for-panel = Bei diesem Notfall zu einem Opfer fehlt eine hier strafbare Tat oder ein Verstoß gegen die Nutzungsbedingungen. Das Grundrechtsgremium entscheidet, ob er zur Prüfung zugelassen wird.
reasons-victim-cleared = Das Grundrechtsgremium hat diesen Notfall zugelassen, obwohl eine hier strafbare Tat oder ein Verstoß gegen die Nutzungsbedingungen fehlt. Jede genannte Person muss ein Opfer in Gefahr sein.
reasons-subject-not-suspect = Die Person ist nicht beschuldigt.
reasons-subject-role-missing = Die Anordnung sagt nicht, welche Rolle die Person hat.
reasons-conflict-not-looked-up = Niemand hat geprüft, ob das Recht eines anderen Staates die Herausgabe verbietet.
reasons-conflict-of-law = Das Recht eines anderen Staates verbietet die Herausgabe.
reasons-conflict-possible = Vielleicht verbietet das Recht eines anderen Staates die Herausgabe.
reasons-protection-not-looked-up = Niemand hat geprüft, ob die Person besonders geschützt ist.
reasons-subject-may-be-protected = Die Person ist vielleicht besonders geschützt.
reasons-panel-refused-before = Das Grundrechtsgremium hat ein früheres Ersuchen zu derselben Person, Nummer oder Adresse abgelehnt.
reasons-cleared-after-refusal = Das Grundrechtsgremium hat ein früheres Ersuchen zu derselben Person, Nummer oder Adresse abgelehnt, dieses aber zur Prüfung zugelassen.
reasons-policy-without-instruments = Diese Regeln sagen nichts über die Arten von Anordnungen.
reasons-order-unknown = Die Anordnung liegt uns nicht vor.

## register: The texts for the pages about the register of authorities.

register-authorities = Behörden
register-authority = Behörde
register-intro = Ein Mitglied des Grundrechtsgremiums schlägt eine neue oder geänderte Behörde vor, und ein zweites bestätigt sie.
register-none = Im Register dieses Rechtsraums steht keine Behörde.
register-add = Behörde hinzufügen
register-change = Diese Behörde ändern
register-a-change = Änderung des Registers
register-changes = Noch nicht wirksame Änderungen
register-unconfirmed = Wartet auf eine zweite Person
register-confirmed = Bestätigt
register-lapses = Verfällt ohne Bestätigung am
register-takes-effect = Wird wirksam
register-since = Wirksam seit
register-proposed-by = Vorgeschlagen von
register-confirmed-by = Bestätigt von
register-name = Kurzname
register-name-hint = Kleinbuchstaben, Ziffern und Bindestriche, zum Beispiel amtsgericht-berlin. Er lässt sich später nicht ändern.
register-name-error = Geben Sie einen Kurznamen aus Kleinbuchstaben, Ziffern und Bindestrichen ein
register-name-taken = Dieser Kurzname ist schon vergeben
register-forum = Staat
register-forum-hint = Sein Code aus zwei Buchstaben, zum Beispiel DE.
register-forum-error = Geben Sie den zweistelligen Code eines Staates ein
register-kind = Art der Behörde
register-kind-error = Wählen Sie die Art der Behörde
register-competences = Daten, die sie anfordern darf
register-subscriber = Teilnehmerdaten
register-identification = Daten zur Identifizierung eines Nutzers
register-traffic = Verkehrsdaten
register-nothing = Keine
register-status = Status
register-status-error = Wählen Sie einen Status
register-pending = Noch nicht aktiv
register-active = Aktiv
register-suspended = Ausgesetzt
register-revoked = Widerrufen
register-contact = Kontakt für Rückrufe
register-contact-hint = Eine Nummer aus einem amtlichen Verzeichnis oder einem persönlichen Treffen. Übernehmen Sie sie nie aus einer Anordnung.
register-contact-error = Geben Sie einen Kontakt mit höchstens 250 Zeichen ein
register-keys = Signaturschlüssel
register-seals = Fingerabdrücke elektronischer Siegel
register-hex-hint = Optional. Einer pro Zeile, mit 64 Zeichen von 0 bis 9 und a bis f.
register-keys-error = Geben Sie höchstens 16 Schlüssel mit je 64 Zeichen ein
register-seals-error = Geben Sie höchstens 16 Fingerabdrücke mit je 64 Zeichen ein
register-officers = Bedienstete
register-officer-status = Status einer bediensteten Person
register-officer-name = Kurzname der neuen bediensteten Person
register-officer-hint = Optional. Nur für Personen, die Anordnungen mit einem eigenen Schlüssel unterschreiben.
register-officer-key = Schlüssel der neuen bediensteten Person
register-officer-key-error = Geben Sie den Schlüssel mit 64 Zeichen ein
register-officer-until = Ablaufdatum dieses Schlüssels
register-officer-until-error = Geben Sie ein Ablaufdatum in der Zukunft ein
register-call = Notizen zum Anruf bei der Behörde
register-call-hint = Rufen Sie den Kontakt oben selbst an. Notieren Sie, wer abgenommen und was die Person bestätigt hat. Zum Aussetzen oder Einschränken ist kein Anruf nötig.
register-call-error = Rufen Sie die Behörde an, und geben Sie Ihre Notizen mit höchstens 250 Zeichen ein
register-unchanged = Ändern Sie mindestens eine Angabe
register-propose = Diesen Eintrag vorschlagen
register-propose-effect = Prüfen Sie jede Angabe. Nichts ändert sich, bevor ein anderes Mitglied des Grundrechtsgremiums bestätigt.
register-proposed = Ihr Vorschlag ist gespeichert
register-proposed-hint = Er steht jetzt in den Aufgaben der anderen Mitglieder des Gremiums.
register-own-proposal = Sie haben diese Änderung vorgeschlagen. Bestätigen muss sie eine andere Person.
register-confirm = Diese Änderung bestätigen
register-to-confirm = Eine Änderung des Registers bestätigen
register-confirm-effect = Prüfen Sie Kontakt und Schlüssel anhand einer eigenen Quelle. Wer sie kontrolliert, kann im Namen dieser Behörde Anordnungen schicken.
register-is-confirmed = Die Änderung ist bestätigt
register-proposed-entry = Vorgeschlagener Eintrag
register-files = Was die Genehmigungsstellen brauchen
register-files-hint = Sobald dieser Eintrag wirksam ist, lehnt eine Genehmigungsstelle Anordnungen der Behörde ab, bis ihr eigenes Register genau denselben Eintrag enthält. Diese Seite kann jene Register weder sehen noch ändern, damit der Anbieter allein keine Behörde hinzufügen kann.
register-step-1-who = Sie
register-step-1-what = Laden Sie den Eintrag herunter, und schicken Sie ihn an die Administratoren der beiden Organisationen, die Genehmigungsstellen betreiben.
register-step-2-who = Beide Administratoren
register-step-2-what = Den Eintrag bei der Behörde prüfen und in das Register der eigenen Genehmigungs- und Eingangsstellen übernehmen. Die Datei erklärt, wie.
register-step-3-who = Zwei Betreiber
register-step-3-what = Die Richtlinie des Rechtsraums ändern, falls sie die Behörde weder nennt noch deren Staat und Art zulässt. Beide Administratoren müssen sie danach installieren.
register-download = Eintrag herunterladen
register-display-name = Name in Schreiben und auf den Seiten
register-encryption = Verschlüsselung der Antworten
register-encryption-hint = Fragen Sie die Behörde, welches Programm sie verwendet. Ihre Wahl gilt, sobald die Eingangsstelle und der Empfänger den heruntergeladenen Eintrag haben.
register-oaep = OAEP, für OpenSSL
register-pkcs1 = PKCS #1 v1.5, auch für Kleopatra und Thunderbird
register-replaced = Bisherige Werte, die er ersetzt
register-from = Ab dieser Kennung auflisten
register-from-hint = Geben Sie die Kennung einer Behörde oder ihre ersten Buchstaben ein.
register-more = Weitere Behörden

## remarks: Remarks on an authority's file, and the names of its identifiers and kinds of data.

remarks-asks-for-content = die Anordnung verlangt Inhaltsdaten, die nicht gespeichert werden: Teilen Sie das der Behörde mit
remarks-notification-unclear = die Anordnung widerspricht sich darin, ob die Vollstreckungsbehörde unterrichtet wurde: Fragen Sie nach, bevor etwas versandt wird
remarks-no-judge = die Anordnung verlangt Verkehrs- oder Inhaltsdaten, wurde aber nicht richterlich erlassen oder bestätigt
remarks-no-offence = die Anordnung verlangt Verkehrs- oder Inhaltsdaten, aber keine Straftat ist angekreuzt
remarks-issued-before-validation = die Anordnung wurde in einem Notfall ohne vorherige Bestätigung erlassen
remarks-approved-before-validation = die Anordnung wurde in einem Notfall ohne vorherige Bestätigung erlassen
remarks-no-threat = es ist ein Notfall, aber die Anordnung nennt nicht, was bedroht ist: Fragen Sie sofort bei der Behörde nach
remarks-no-certificate = die Antwort muss verschlüsselt werden, aber die Datei enthält kein X.509-Zertifikat: Bitten Sie die Behörde darum
remarks-encrypted-answer = die Antwort wird mit dem Zertifikat aus dieser Datei verschlüsselt, wenn die Datei mit der Anordnung eingetragen wird
remarks-test = die Nachricht ist als Test gekennzeichnet
remarks-unknown-object = unbekanntes Objekt: { $kind }
remarks-other-message = dieser Teil gehört zu einer anderen Nachricht: Suchen Sie zuerst diese
remarks-unidentified-authorisation = die Ermächtigung in der Nachricht hat keine Kennung: Fragen Sie nach, ob dieser Auftrag zu ihr gehört
remarks-other-state = dieser Teil nennt { $object }, die Nachricht aber { $message }: Fragen Sie nach, welcher Staat sie erlassen hat
remarks-note = die Behörde ergänzt: { $note }
remarks-deadline = die Behörde setzt eine Frist: { $at }
remarks-checksum-differs = falls die Prüfsumme ein SHA-256 ist, stimmt sie nicht: Der Inhalt wurde unterwegs verändert
remarks-status = der Status ist „{ $status }“, daher ist die Anordnung möglicherweise nicht in Kraft
remarks-several-identifiers = ein Auftrag enthält mehrere Kennungen: Möglicherweise bezeichnen alle dieselbe Person
remarks-account-type = gemeint ist ein Konto der Art { $kind }: Ein Konto anderer Art kann dieselbe Kennung haben und einer anderen Person gehören
remarks-not-understood = nicht verstanden: { $field } = { $value }
remarks-several-parts = die Datei hat { $count } Teile, und jeder ist eine eigene Anordnung. Diese Seite zeigt den ersten; „bailiwick order convert --part 2“ erzeugt den nächsten

## remarks, data: The name of a category of data.

remarks-data-subscriber = Teilnehmerdaten
remarks-data-identification = Daten zur Identifizierung eines Nutzers
remarks-data-traffic = Verkehrsdaten
remarks-data-content = Inhaltsdaten
remarks-data-other = Sonstige Daten

## remarks, identifier: Describes an identifier.

remarks-identifier-account = Konto
remarks-identifier-phone = Telefonnummer
remarks-identifier-address-port = Port
remarks-identifier-address-ip-address = IP-Adresse

## report: The texts for the pages of the quarterly transparency report and the yearly sheet.

report-report = Bericht
report-title = Transparenzbericht
report-intro = Der Bericht wird aus den Protokollen erstellt. Jeder kann seine Zahlen nachprüfen.
report-quarter = Quartal
report-quarter-error = Wählen Sie ein Quartal
report-build = Bericht erstellen
report-no-counts = Die Protokolle enthalten für dieses Quartal noch keine Zahlen.
report-unfinished = Dieses Quartal ist nicht zu Ende, die Zahlen ändern sich also noch. Veröffentlichen Sie sie noch nicht.
report-has-tags = Die Nachweise in diesem Download kennzeichnen Nutzer mit Markierungen. Veröffentlichen Sie den Bericht ohne den Ordner „openings“, und geben Sie diesen nur an Prüfer.
report-covers = Rechtsräume im Bericht
report-left-out = Ausgelassen, weil Zahlen fehlen oder Sie dort nicht arbeiten
report-country = Ersuchender Staat
report-fulfilled = Erfüllte Ersuchen
report-users = Betroffene Nutzer
report-no-rows = In diesem Quartal wurde kein Ersuchen erfüllt.
report-download = Bericht herunterladen
report-download-hint = Die ZIP-Datei enthält die Webseite zur Veröffentlichung, die Tabellen und die Nachweise.
report-not-counted = Noch nicht gezählt
report-yearly = Jahrestabelle nach dem Gesetz über digitale Dienste
report-yearly-intro = Dies ist Blatt 3 der Vorlage der Kommission, mit den Auskunftsanordnungen der Mitgliedstaaten. Die Zahlen stammen von der Eingangsstelle und lassen sich nicht anhand der Protokolle nachprüfen.
report-year = Jahr
report-year-error = Wählen Sie ein Jahr
report-service = Name Ihres Dienstes
report-service-error = Geben Sie den Namen Ihres Dienstes mit höchstens 200 Zeichen ein
report-year-unfinished = Dieses Jahr ist nicht zu Ende, die Zahlen ändern sich also noch. Veröffentlichen Sie sie noch nicht.
report-orders = Anordnungen der Mitgliedstaaten
report-without-case-type = Davon als „nicht angegeben“ gezählt, weil die Eingangsstelle die Art des Falls nicht kennt
report-waiting = Eingänge, die erst nach ihrer Erfassung zählen
report-complete-since = Anordnungen können fehlen bei Eingang vor dem
report-small-numbers = Die Tabelle nennt genaue Zahlen, auch wenn eine Richtlinie sie im Quartalsbericht verbirgt. Eine Zeile mit wenigen Anordnungen kann einen geheimen Fall verraten. Lassen Sie die Tabelle vor der Veröffentlichung juristisch prüfen.
report-download-sheet = Tabelle herunterladen

## retractions

retractions-retractions = Rücknahmen falscher Datensätze
retractions-retraction = Rücknahme falscher Datensätze
retractions-intro = Eine Rücknahme entfernt falsche Datensätze aus allen Antworten. Die Sachbearbeitung erfasst sie in der Befehlszeile, und aus jedem Ausschuss muss ein Mitglied zustimmen.
retractions-waiting = Wartet auf die Ausschüsse
retractions-waiting-means = Die Datensätze erscheinen noch in Antworten. Die Rücknahme verfällt sieben Tage nach ihrer Erfassung.
retractions-in-effect = Wirksam
retractions-in-effect-means = Antworten lassen die Datensätze aus. Je ein Mitglied beider Ausschüsse können das gemeinsam rückgängig machen. Nach sieben Tagen beginnt die Löschung der Datensätze.
retractions-final = Seit über sieben Tagen wirksam
retractions-final-means = Die Datensätze werden gelöscht, sobald keine Sicherung, kein Ersuchen und kein Gesetz sie mehr schützt. Je ein Mitglied beider Ausschüsse können die Rücknahme weiterhin rückgängig machen, aber gelöschte Datensätze bleiben gelöscht.
retractions-ended = Ohne Wirkung
retractions-ended-means = Die Rücknahme wurde abgelehnt oder rückgängig gemacht oder ist verfallen. Ihre Datensätze gelten.
retractions-agree = Der Rücknahme zustimmen
retractions-agree-effect = Sobald aus jedem Ausschuss ein Mitglied zugestimmt hat, lassen Antworten diese Datensätze aus. Nach sieben Tagen werden sie gelöscht. Prüfen Sie, ob ihre Anzahl zur Begründung passt.
retractions-refuse = Die Rücknahme ablehnen
retractions-refuse-effect = Die Rücknahme wird nie wirksam. Dafür genügt Ihre Unterschrift.
retractions-undo = Die Rücknahme rückgängig machen
retractions-undo-effect = Wenn binnen sieben Tagen aus jedem Ausschuss ein Mitglied unterschreibt, erscheinen die noch gespeicherten Datensätze wieder in Antworten. Nach dem siebten Tag der Rücknahme können einige fehlen; jede Antwort zu diesen Arten und Zeiten enthält dann einen Vorbehalt.
retractions-reason = Warum die Datensätze falsch sind
retractions-records = Anzahl der Datensätze
retractions-endings = Anzahl der Meldungen, dass eine Telefonnummer geendet hat
retractions-at-most = höchstens { $number }
retractions-not-known = nicht bekannt
retractions-by-hold = Einige dieser Datensätze stehen unter einer Sicherung. Solange die Rücknahme wirksam ist, erhält sie keine Behörde. Teilen Sie das weder der Sachbearbeitung noch anderen mit.
retractions-by-request = Ein offenes Ersuchen fragt nach einigen dieser Datensätze. Wird die Rücknahme wirksam oder rückgängig gemacht, wird seine Antwort zurückgehalten, und die Anordnung muss neu erfasst werden.
retractions-unprotected = Keine Sicherung und kein offenes Ersuchen betrifft einen dieser Datensätze.
retractions-unchecked = Die Tresore konnten nicht alle Sicherungen und offenen Ersuchen prüfen; einige dieser Datensätze können daher betroffen sein. Laden Sie die Seite neu, oder fragen Sie den Betrieb, ob alle Tresore laufen und aktualisiert sind.
retractions-to-notice-waiting = Eine Rücknahme wartet auf andere Mitglieder
retractions-to-notice = Eine Rücknahme ist wirksam: Prüfen Sie sie, bevor ihre Datensätze gelöscht werden
retractions-complete-from = In { $jurisdiction } ist die Liste der möglicherweise falschen Antworten erst ab { $time } vollständig. Frühere Ersuchen wurden gelöscht oder gingen bei einer Wiederherstellung verloren. Suchen Sie frühere Antworten in Ihren eigenen Akten.
retractions-accounts = Pseudonyme von Konten
retractions-all-accounts = Alle Konten
retractions-stored-from = Gespeichert ab
retractions-stored-until = Gespeichert bis
retractions-dated-from = Datiert ab
retractions-dated-before = Datiert vor
retractions-agreed-by = Zugestimmt haben
retractions-opposed-by = Abgelehnt oder rückgängig gemacht von
retractions-to-decide = Über die Rücknahme entscheiden
retractions-to-correct = Der Behörde mitteilen, dass eine Antwort falsch sein kann
retractions-correction-hint = Senden Sie dieses Schreiben an den registrierten Kontakt der Behörde. Ergänzen Sie nichts zu den Datensätzen, denn dafür braucht es eine neue Anordnung.
retractions-mark-sent = Das Schreiben wurde versandt

## rules: The plain-language descriptions of the policy rules and of their outcomes.

rules-demand-r01 = Wir kennen die Behörde, und sie darf sich an uns wenden.
rules-demand-r02 = Die Anordnung stammt wirklich von dieser Behörde.
rules-demand-r03 = Die Regeln galten, als das Ersuchen eingetragen wurde.
rules-demand-r04 = Diese Art von Anordnung kann solche Daten verlangen.
rules-demand-r05 = Wer die Anordnung erlassen hat, darf solche Daten verlangen.
rules-demand-r06 = Darf die erlassende Stelle nicht allein anordnen, hat eine zuständige Stelle die Anordnung bestätigt. Im Notfall können die Regeln eine spätere Bestätigung zulassen.
rules-demand-r07 = Die Anordnung liegt bei, ist unverändert und in Kraft, und sie wurde mit einem damals gültigen Zertifikat unterschrieben.
rules-demand-r08 = Die Anordnung nennt eine Rechtsgrundlage, die diese Art von Anordnung vorsieht.
rules-demand-r09 = Die Anordnung nennt das Aktenzeichen und die Straftat, und sie beschreibt die Tat.
rules-demand-r10 = Die Straftat ist für diese Daten schwer genug, oder sie steht auf der Liste der Straftaten, bei denen das nicht erforderlich ist.
rules-demand-r11 = Soweit die Regeln es verlangen, ist die Tat sowohl am Ort der Speicherung als auch an unserem Sitz strafbar. Gelistete Straftaten sind ausgenommen.
rules-demand-r12 = Die Regeln schließen die Straftat nicht aus. Über Fälle zu Äußerungen oder Politik und über weitere in den Regeln genannte Fälle entscheidet das Grundrechtsgremium.
rules-demand-r13 = Die Person ist beschuldigt, und die Tat verstößt gegen unsere Nutzungsbedingungen, jeweils soweit die Regeln es verlangen.
rules-demand-r14 = Die Konten sind richtig bezeichnet, jedes nur einmal.
rules-demand-r15 = Der Zeitraum ist abgelaufen und nicht zu lang. Eine IP-Adresse ist öffentlich und mit genauer Uhrzeit angegeben, bei geteilten Adressen auch mit Port.
rules-demand-r16 = Das Ersuchen erfasst nicht zu viele Personen oder Datensätze.
rules-demand-r17 = Die Regeln lassen die Datenarten, ihren Zweck und eine etwaige Suche nach Telefonnummer oder IP-Adresse zu.
rules-demand-r18 = Dieser Staat darf hier gespeicherte Daten unmittelbar verlangen.
rules-demand-r19 = Kein Recht eines anderen Staates verbietet die Herausgabe.
rules-demand-r20 = Die Behörde hat dazu kein offenes oder beantwortetes Ersuchen. Andere Ersuchen zu derselben Anordnung oder Person beurteilen die Ausschüsse. Eine Anordnung, die zurückgenommen, aufgehoben, beanstandet oder nicht rechtzeitig validiert wurde, bleibt abgelehnt. Ist in derselben Sache eine andere Anordnung beendet, prüft das Grundrechtsgremium, ob diese noch gilt.
rules-demand-r21 = In einem Notfall ist ein Leben in Gefahr, eine zweite Person hat die Behörde zurückgerufen, und die unterzeichnende Person hält die Tagesgrenze ein. Über ihre erste Anordnung, und über eine ohne Unterschrift und Siegel, entscheidet das Grundrechtsgremium.
rules-demand-r22 = Für die spätere Bestätigung einer Notfallanordnung gilt eine Frist, die noch nicht abgelaufen ist.
rules-demand-r23 = Die Vollstreckungsbehörde wurde unterrichtet und hat keine Einwände erhoben. Außer im Notfall hat sie zugestimmt, oder ihre Frist ist abgelaufen.
rules-demand-r24 = Es steht fest, wer die Person unterrichtet oder bis wann das verboten ist. Ein solches Verbot gilt nicht länger, als die Regeln erlauben.
rules-demand-r25 = Die Person ist nicht besonders geschützt, wie es Journalisten oder Anwälte sind. Das Grundrechtsgremium hat kein früheres Ersuchen zu der Person abgelehnt. Andernfalls entscheidet das Grundrechtsgremium.
rules-demand-r26 = In jedem Ausschuss haben genug Personen genehmigt. Niemand entscheidet zweimal oder über ein selbst eingetragenes Ersuchen.
rules-demand-r27 = Die Datensätze sind vor dem Löschen geschützt.
rules-demand-r28 = Das Ersuchen beruht auf der Fassung der Regeln, die wir selbst haben.
rules-demand-r29 = Das Ersuchen steht im Protokoll.
rules-demand-r30 = Der Empfänger und sein Schlüssel sind für diese Behörde eingetragen, bei einer Suche auch für Suchen.

## rules, failure: Describes a rule's failure, if the description of its code would be vague or
## untrue.

rules-failure-r01-invalid-issuing-authority = Behörde für solche Anordnungen nicht registriert
rules-failure-r04-service-not-covered = diese Art von Anordnung erfasst solche Daten nicht
rules-failure-r06-invalid-issuing-authority = von keiner zuständigen Stelle bestätigt
rules-failure-r06-authenticity = Echtheit der Bestätigung nicht erwiesen
rules-failure-r10-offence-not-covered = Straftat nicht schwer genug
rules-failure-r11-offence-not-covered = Tat am Ort der Speicherung oder an unserem Sitz nicht strafbar
rules-failure-r12 = Straftat durch die Regeln ausgeschlossen
rules-failure-r13-offence-not-covered = kein Verstoß gegen unsere Nutzungsbedingungen ersichtlich
rules-failure-r15-overbroad = Zeitraum zu lang
rules-failure-r17-service-not-covered = Daten oder Suche nach den Regeln nicht zulässig
rules-failure-r21-authenticity = Notfall nicht bestätigt
rules-failure-r22-invalid-issuing-authority = nicht fristgerecht bestätigt
rules-failure-r29-authenticity = Eintrag im Protokoll nicht nachgewiesen
rules-failure-r30-authenticity = der gewählte Empfänger darf die Antwort nicht erhalten

## rules, outcome: A rule's outcome.

rules-outcome-pass = Erfüllt
rules-outcome-not-applicable = Trifft nicht zu
rules-outcome-fail = Nicht erfüllt
rules-outcome-needs-human = Zu beurteilen

## rules, disposition: Describes an approver's automatic assessment of a request, with the rule
## behind it and any refusal code.

rules-disposition-review = Die Ausschüsse können entscheiden.
rules-disposition-escalate = Zuerst entscheidet das Grundrechtsgremium.
rules-disposition-refuse = Das Ersuchen muss abgelehnt werden.
rules-disposition-deny = Die Regeln sind unvollständig und erlauben nichts.

## search: The texts for the page that runs an approved search.

search-run = Suche ausführen
search-run-hint = Die Suche ist genehmigt. Führen Sie sie aus, um zu sehen, wer die Nummer oder Adresse genutzt hat. Tragen Sie dann die Anordnung zu dieser Person ein, die die Ausschüsse ebenfalls genehmigen müssen.
search-show = Ergebnis anzeigen
search-show-hint = Die Suche wurde ausgeführt. Öffnen Sie das Ergebnis, um fortzufahren.
search-result = Ergebnis der Suche
search-has-more = Das Ergebnis kann unvollständig sein: Weitere Personen könnten die Nummer oder Adresse genutzt haben. Wenn Genehmigungsstellen ihre Anteile noch freigeben, öffnen Sie das Ergebnis später erneut. Bitten Sie die Behörde andernfalls um einen kürzeren Zeitraum.
search-enter = Weiter zur Anordnung
search-same-findings = Damit tragen Sie die ganze Anordnung mit den Feststellungen ein, die für die Suche angegeben wurden. Um etwas zu ändern, gehen Sie stattdessen weiter zur Anordnung.
search-nobody = Die Suche hat in diesem Rechtsraum niemanden gefunden. Wenn auch anderswo gesucht wurde, prüfen Sie diese Ergebnisse, bevor Sie der Behörde schreiben.
search-language-hint = Lassen Sie das Feld leer, um die Sprache der Behörde zu verwenden.

## second_look: The texts of the page on which reviewers check the decisions signed in their name.

second_look-title = In Ihrem Namen unterschrieben
second_look-lead = Das sind Ihre Entscheidungen der letzten 30 Tage, wie sie im Protokoll stehen. Dieser Computer hat sie geprüft und dafür nicht die Seite gefragt, auf der Sie unterschrieben haben. Nehmen Sie zurück, was Sie nicht entschieden haben.
second_look-none = Im Protokoll steht aus den letzten 30 Tagen keine Entscheidung von Ihnen.
second_look-not-shown = Die Server zeigen nicht, worum es ging. Wenn Sie das überrascht, rufen Sie die Person an, die den Server Ihrer Organisation betreibt.
second_look-by-key-file = Mit Ihrer Schlüsseldatei unterschrieben und endgültig
second_look-by-passkey = Mit Ihrem Passkey unterschrieben
second_look-confirmed = Mit Ihrem Passkey unterschrieben und bestätigt
second_look-confirm = Meine Genehmigung bestätigen
second_look-confirm-hint = Sie zählt dann sofort. Tun Sie das nur, wenn Sie genau das entschieden haben, was hier steht.
second_look-sent = Unterschrieben und gesendet. Das Protokoll zeigt es gleich: Laden Sie diese Seite neu.

## service_error, for cause: Why a server refused a call, by the cause of the error.

service_error-account-count = Nennen Sie 1 bis 256 Konten.
service_error-end-before-start = Das Ende liegt vor dem Beginn. Prüfen Sie beide Zeiten.
service_error-unregistered-key = Das Register enthält den Schlüssel nicht, mit dem diese Anordnung unterschrieben wurde. Fragen Sie die Behörde, ob sie echt ist, und lassen Sie dann das Register ergänzen.
service_error-unsigned = Diese Anordnung braucht die Unterschrift der anordnenden Person. Fordern Sie die unterschriebene Anordnung bei der Behörde an.
service_error-beyond-order = Ein Ersuchen darf nicht mehr verlangen als die Anordnung.
service_error-no-end = Der Zeitraum hat kein Ende. Bitten Sie die Behörde, eines zu nennen.
service_error-search-too-long = Der Zeitraum ist länger, als die Regeln für die Suche nach einer IP-Adresse erlauben. Geben Sie einen kürzeren ein.
service_error-wildcard-or-range = Nennen Sie jedes Konto einzeln, ohne Platzhalter oder Bereiche.
service_error-not-an-account = Eine Telefonnummer oder IP-Adresse ist kein Konto. Nennen Sie das Konto.
service_error-invalid-account = Der Name eines Kontos muss 1 bis 128 Bytes lang sein und darf keine unsichtbaren Zeichen enthalten.
service_error-duplicate-subject = Ein Konto ist doppelt genannt. Entfernen Sie eine der Nennungen.
service_error-missing = Diese Angabe fehlt. Fragen Sie die Behörde danach.
service_error-code-invalid-file = Die Datei ist keine gültige Anordnung. Senden Sie der Behörde die technischen Einzelheiten, und bitten Sie um eine berichtigte Datei.
service_error-code-invalid-last-address = Für die letzte Adresse lassen Sie den Zeitraum leer, wählen IP-Adressen und nennen nur Konten oder Telefonnummern. Wählen Sie sonst die Adressen eines Zeitraums.
service_error-code-invalid-connections = Nennen Sie höchstens 256 Nutzungen von Adressen. Jeder Port muss zwischen 1 und 65535 liegen, und jede Zeit muss gültig sein.
service_error-code-shorten = Dieser Text hat mehr als 1.024 Bytes. Kürzen Sie ihn. Bei der Prüfung liegt auch das Original vor.
service_error-unreadable-records = Einige Datensätze sind nicht lesbar, deshalb wurde keine Antwort erstellt. Steht noch eine Zustimmung aus, lassen sie sich danach vielleicht öffnen. Wenn Sie erneut öffnen und sie weiterhin nicht lesbar sind, enthält die Antwort die übrigen Datensätze und weist darauf hin.
service_error-unusable-certificate = Das Zertifikat der Behörde ist nicht verwendbar, deshalb wurde nichts geöffnet. Bitten Sie um ein anderes, und fügen Sie dessen Datei hinzu.

## service_error, for code: Why a server refused a call, if the error has no specific cause.

service_error-code-mailed-before = Diese E-Mail wurde schon gesendet und ging nicht noch einmal hinaus. Die Seite des Vorgangs zeigt sie.
service_error-code-other-address = Der Eintrag der Behörde im Register hat sich geändert, daher wurde nichts gesendet. Öffnen Sie den Vorgang erneut.
service_error-code-restored = Dieser Vorgang wurde aus einer Sicherung wiederhergestellt, daher wurde nichts gesendet. Prüfen Sie ihn zuerst auf seiner Seite.
service_error-code-secret-notice = Die Anordnung ist noch geheim, daher darf niemand den Nutzer unterrichten. Es wurde nichts geändert.
service_error-code-not-due-notice = Der Vorgang hat sich geändert, oder seine Mitteilung ist schon bestätigt. Öffnen Sie die Seite erneut.
service_error-code-vaults-not-told = Die Änderung der Geheimhaltung ist vermerkt, hat die Server aber nicht erreicht. Sie wird stündlich erneut gesendet.
service_error-code-unread-reply-notice = Eine E-Mail zu diesem Vorgang ist noch nicht einsortiert und könnte die Geheimhaltung verlängern. Lesen Sie sie zuerst.
service_error-code-inbox-full = Der Eingang der Stelle ist voll. Tragen Sie wartende Vorgänge ein oder schließen Sie sie, oder bitten Sie den Betreiber um mehr Platz.
service_error-code-conflict-from = Jemand anderes hat diesen Vorgang inzwischen übernommen oder übergeben. Öffnen Sie ihn noch einmal, um zu sehen, wer zuständig ist.
service_error-code-conflict-received-at = Die Anordnung ist eingetragen, daher lässt sich der Zeitpunkt ihres Eingangs nicht mehr ändern.
service_error-code-future-received-at = Der Zeitpunkt des Eingangs liegt in der Zukunft. Gehen Sie zurück, und geben Sie ihn in UTC an.
service_error-code-length-files = Legen Sie 1 bis 64 Dateien mit zusammen höchstens 32 MB ab.
service_error-code-length-q = Die Suche ist zu lang. Verwenden Sie höchstens 32 Wörter.
service_error-code-length-reason = Geben Sie einen Grund von 1 bis 1.024 Bytes Länge ein.
service_error-code-length = Für ein Ersuchen wurden zu viele Konten gefunden. Tragen Sie die Anordnung mehrmals ein, jeweils für einen Teil davon.
service_error-code-length-kinds = Wählen Sie mindestens eine Art von Datensätzen.
service_error-code-range-days = Eine Sicherung dauert 1 bis 366 Tage.
service_error-code-authenticity-ticket = Die Unterschrift passt nicht zu dieser Anordnung, die Datei wurde also verändert oder gefälscht. Rufen Sie die Behörde unter dem Kontakt im Register an.
service_error-code-overbroad-subjects = Die Anordnung nennt zu viele Konten oder Nummern für ein Ersuchen. Tragen Sie sie in Teilen ein.
service_error-code-insufficient-information-subjects = Mehr Personen haben diese Nummer oder Adresse genutzt, als die Regeln erlauben. Fragen Sie die Behörde, wer gemeint ist.
service_error-code-service-not-covered-subjects = Die Regeln erlauben keine Suche nach einer solchen Nummer oder Adresse. Fragen Sie die Behörde nach dem Konto.
service_error-code-length-text-empty-too = Der Text ist leer oder zu lang.
service_error-code-request-over-cap = Die Höchstzahl der Datensätze reicht für die gefundenen nicht aus oder ist nicht erlaubt. Ändern Sie sie, oder verlangen Sie weniger.
service_error-code-request-lapsed = Die Anordnung ist abgelaufen oder gilt länger, als ein Ersuchen gelten kann.
service_error-code-request-recipient = Dieser Empfänger darf das Ergebnis dieses Ersuchens nicht erhalten. Wählen Sie einen anderen.
service_error-code-request-policy = Die Stelle hat nicht die geltenden Regeln. Informieren Sie ihren Betreiber.
service_error-code-second-minute = Diese Anordnung wurde schon für eine andere letzte Adresse eines Kontos erfasst. Wurde für dieses Ersuchen noch nichts freigegeben, ziehen Sie es zurück und erfassen Sie die Anordnung erneut. Andernfalls muss die Behörde für diese Adresse eine neue Anordnung erlassen. Verlangt der Vorgang weiter eine Erfassung, lassen Sie die IP-Adressen oder dieses Konto weg. Senden Sie dann die abschließende Antwort.
service_error-code-needs-time-of-issue = Diese Anordnung nennt nur ein Datum. Adressen zählen daher nur bis zu einer früheren Erfassung mit demselben Aktenzeichen. Ist es eine neue Anordnung, fragen Sie die Behörde nach der Uhrzeit des Erlasses und erfassen Sie die Anordnung damit.
service_error-code-later-address = Für ein Konto wurde inzwischen eine spätere Adresse gespeichert. Erfassen Sie die Anordnung noch einmal.
service_error-code-request-too-many-open = Die Höchstzahl solcher Vorgänge ist erreicht. Erledigen Sie offene Vorgänge, oder versuchen Sie es morgen wieder.
service_error-code-request-state = Der Vorgang ist inzwischen weiter, deshalb geht das nicht mehr. Öffnen Sie seine Seite erneut.
service_error-code-own-request = Sie haben dieses Ersuchen eingetragen, also muss das jemand anderes tun.
service_error-code-decided = Darüber wurde bereits entschieden.
service_error-code-decision-same-person = Sie haben in diesem Vorgang schon gehandelt, und dieser Schritt braucht eine zweite Person.
service_error-code-taken-back = Sie haben diese Entscheidung zurückgenommen. Um sie erneut zu treffen, brauchen Sie Ihre Schlüsseldatei.
service_error-code-other-key = Ihr Passkey ist dafür nicht zugelassen. Wenden Sie sich an die Person, die die Vertrauensdatei führt.
service_error-code-decision-signature = Die Unterschrift ist ungültig oder zu alt. Unterschreiben Sie noch einmal.
service_error-code-authenticity-signature = Die Unterschrift stammt nicht von der genannten Person. Unterschreiben Sie noch einmal mit Ihrem eigenen Passkey.
service_error-code-decision-no-order = Zu diesem Ersuchen gibt es keine unterschriebene Anordnung. Tragen Sie diese zuerst ein.
service_error-code-case-validation = Diese Bestätigung gehört zu einer anderen Anordnung oder stammt von keiner dazu befugten Behörde. Auf Papier erfordert sie den Kontakt im Register und eine Anordnung ohne elektronische Unterschrift.
service_error-code-case-not-notified = Halten Sie zuerst fest, dass die Vollstreckungsbehörde unterrichtet wurde.
service_error-code-case-objection-late = Die Frist der Vollstreckungsbehörde für Einwände ist abgelaufen.
service_error-code-case-secret = Die Anordnung ist möglicherweise noch geheim, deshalb darf die Person noch nicht unterrichtet werden.
service_error-code-hold-authority = Die Behörde steht nicht im Register dieses Rechtsraums oder darf keine Sicherung verlangen.
service_error-code-hold-other-subjects = Das Ersuchen betrifft nicht die Konten, die diese Sicherung schützt.
service_error-code-change-entry = Das Register kann diesen Eintrag nicht aufnehmen. Prüfen Sie, ob eine andere Behörde oder Person einen seiner Schlüssel oder eines seiner Siegel hat.
service_error-code-hold-no-terms = Die Regeln dieses Rechtsraums erlauben keine Sicherung.
service_error-code-hold-period = Die Regeln erlauben keine so lange Sicherung oder keine weitere Verlängerung.
service_error-code-hold-replayed-subjects = Die zuvor eingetragene Sicherung ist beendet oder betrifft andere Konten. Formulieren Sie bei einem Moderationsfall die Grundlage um, oder versuchen Sie es in einer Stunde erneut.
service_error-code-hold-replayed = Das wurde bereits eingetragen.
service_error-code-change-expired = Der Vorschlag ist abgelaufen. Machen Sie ihn erneut.
service_error-code-change-callback = Rufen Sie die Behörde zurück, bevor Sie diese Änderung bestätigen.
service_error-code-no-letter = Zu diesem Ersuchen ist der Behörde derzeit nichts mitzuteilen.
service_error-code-part-open = Ein anderer Teil dieser Anordnung fehlt, ist offen oder abgelehnt. Daher kann kein Schreiben allein für diesen Teil mitteilen, dass keine Daten vorliegen. Senden Sie die Antwort auf die ganze Anordnung von der Seite des Vorgangs aus.
service_error-code-lead-open = Die Anordnung ist im federführenden Rechtsraum noch nicht geprüft. Tragen Sie sie dort ein, falls das fehlt. Schreiben Sie der Behörde bis dahin nur zu diesem Teil.
service_error-code-no-form = Anhang III gilt nur für europäische Anordnungen. Erstellen Sie stattdessen ein Schreiben.
service_error-code-frozen = Das Ersuchen wurde gestoppt, oder der Rechtsraum ist gesperrt. Es kann nichts herausgegeben werden.
service_error-code-not-opened = Das ließ sich nicht öffnen. Versuchen Sie es in einer Minute noch einmal, und informieren Sie sonst den Betreiber der Konsole.
service_error-code-not-allowed = Sie haben in diesem Rechtsraum nicht die dafür nötige Rolle.
service_error-code-not-served = Der Server Ihrer Organisation ist für diesen Rechtsraum oder Empfänger nicht eingerichtet. Informieren Sie seinen Betreiber.
service_error-code-ambiguous-subjects = Eine Angabe der Form account(ID) kann zwei Konten bezeichnen. Schreiben Sie in einer Anordnung account(account(ID)), wenn der ganze Text die Kennung ist. Geben Sie bei einer Sicherung nur die Kennung an.
service_error-code-other-jurisdiction = Dieses Suchergebnis stammt aus einem anderen Rechtsraum.
service_error-code-outcome-unknown = Die Tresore haben das nicht bestätigt. Sehen Sie auf der Seite des Vorgangs nach, ob es geschehen ist.
service_error-code-unavailable = Die Server antworten derzeit nicht. Es ist nichts geschehen. Versuchen Sie es in einer Minute noch einmal.
service_error-code-disk = Ein Server kann seine Daten nicht lesen oder schreiben. Informieren Sie den Betreiber der Konsole.
service_error-code-unconfirmed = Dieser Server kann nicht bestätigen, dass seine Personenliste aktuell ist, daher hat niemand Zugang. Informieren Sie den Administrator Ihrer Organisation.
service_error-code-version = Das geht erst, wenn alle Server aktualisiert sind.
service_error-code-malformed = Ein Wert ist ungültig. Gehen Sie zurück, und prüfen Sie Ihre Eingabe.

## sign_in: The texts of the sign-in page.

sign_in-title = Anmelden
sign_in-signed-out = Sie sind abgemeldet.
sign_in-not-recorded = Ihre Sitzung ist beendet. Ihre Entscheidung wurde nicht gespeichert. Melden Sie sich innerhalb von zehn Minuten an, prüfen Sie Ihre Antworten und unterschreiben Sie erneut.
sign_in-hint = Verwenden Sie den Passkey auf diesem Computer, mit Fingerabdruck, Gesicht oder PIN.
sign_in-button = Mit Ihrem Passkey anmelden
sign_in-rule = Ihr Sicherheitsschlüssel dient nur für Entscheidungen. Wird er hier verlangt, brechen Sie ab und rufen Sie uns an.
sign_in-new = Noch kein Passkey?
sign_in-enrol = Einladung einlösen

## team: The texts for working as a team: taking a case, handing it over, corrections that were not
## applied, and going on to the next case.

team-not-taken = Niemand hat diesen Vorgang übernommen.
team-taken-by-you = Sie sind für diesen Vorgang zuständig.
team-taken-by = { $clerk } ist für diesen Vorgang zuständig.
team-take = Vorgang übernehmen
team-hand-over = Übergeben
team-hand-over-to = Vorgang übergeben an
team-any-answer-clerk = Jemand, der Datensätze öffnen darf
team-correct-time = Zeitpunkt des Eingangs berichtigen
team-correct-time-hint = Ab diesem Zeitpunkt läuft die Frist. Nach dem Eintragen der Anordnung können Sie ihn nicht mehr ändern.
team-save-time = Zeitpunkt speichern
team-time-not-saved = Der angegebene Zeitpunkt des Eingangs wurde nicht gespeichert. Er liegt in der Zukunft, oder diese Dateien wurden schon früher abgelegt. Es gilt der oben angezeigte Zeitpunkt.
team-arrived-before-issue = Die Anordnung kann nicht vor ihrem Erlass eingegangen sein. Prüfen Sie beide Daten, denn die Frist der Ausschüsse läuft ab dem späteren.
team-order-changed = Es wurde nichts eingetragen, denn die Anordnung wurde geändert, nachdem Sie ihre Seite geöffnet haben. Prüfen Sie sie noch einmal, bevor Sie fortfahren.
team-differs-from-entered = Diese Anordnung wurde nach dem Eintragen geändert, und ihr Ersuchen enthält die Änderungen nicht. Tragen Sie sie erneut ein, um sie zu übernehmen. Das beendet ihre früheren Ersuchen.
team-previous-logged = Ihre Entscheidung zum vorigen Vorgang ist protokolliert
team-next-is-open = Diese Seite zeigt Ihren nächsten Vorgang. Entschieden haben Sie über:
team-next-task = Diese Seite zeigt Ihre nächste Aufgabe. Unterschrieben haben Sie für:

## todo

todo-read-message = Nachricht lesen
todo-read-mail = E-Mail lesen
todo-finish-change = Änderung abschließen
todo-waits-for-many-mails = Wartet auf viele E-Mails
todo-check-restored = Wiederhergestellten Vorgang prüfen
todo-mail-failed = Nicht gesendete E-Mail klären
todo-search = Vorgangsnummer, Behörde, Aktenzeichen oder Person
todo-show = Anzeigen
todo-show-all = Alle Aufgaben anzeigen
todo-none-found = Keine Aufgabe passt dazu.
todo-all = Alle Aufgaben
todo-mine = Aufgaben für mich
todo-emergencies = Notfälle
todo-overdue = Überfällig
todo-mail = E-Mails zu lesen
todo-orders = Anordnungen einzutragen oder zu prüfen
todo-calls = Behörden zu kontaktieren
todo-answers = Antworten zu senden
todo-reference = Aktenzeichen oder Betreff
todo-waits-for-mail = { $count ->
    [one] Wartet auf 1 E-Mail: jetzt lesen
   *[other] Wartet auf { $count } E-Mails: nächste lesen
}
todo-mailbox = Unsortierte und verworfene E-Mails anzeigen

## user_notice: The texts for the page about the notice to a case's users.

user_notice-tell = Nutzer unterrichten
user_notice-chase = Klären, warum die Mitteilung nicht zugestellt wurde
user_notice-settle = Unterrichtung abschließen
user_notice-settle-hint = Sobald die Nutzer hier oder auf anderem Weg unterrichtet sind, unterschreiben Sie die Erklärung dazu auf der Seite jedes Ersuchens. Damit endet die Aufgabe, und die Dateien des Vorgangs werden nach der üblichen Frist gelöscht.
user_notice-lost = Verlorenes Ersuchen
user_notice-lost-hint = Ein Ersuchen dieses Vorgangs ging beim Einspielen einer Sicherung verloren, daher lässt sich keine Erklärung dazu unterschreiben. Schließen Sie die Unterrichtung hier ab, sobald seine Nutzer unterrichtet sind.
user_notice-told = Die Nutzer wurden unterrichtet.
user_notice-told-error = Bestätigen Sie, dass die Nutzer unterrichtet wurden.
user_notice-confirmed-by = Bestätigt von
user_notice-confirmed-at = Bestätigt am
user_notice-waiting = Noch nicht zugestellte Mitteilungen
user_notice-delivered = Zugestellte Mitteilungen
user_notice-undeliverable = Unzustellbare Mitteilungen
user_notice-skipped = Nutzer mit unbekanntem Konto
user_notice-kept-until = Dateien aufbewahrt bis
user_notice-stopped = Eine bestätigte Mitteilung wurde angehalten. Ihr Dienst hat sie vielleicht schon abgeholt. Bitten Sie dessen Betreiber sofort, sie nicht zuzustellen.
user_notice-message = Was der Nutzer lesen wird
user_notice-message-hint = Ihr Dienst erhält diesen Text auf Englisch, Französisch und Deutsch und wählt die Sprache des Nutzers. Jeder Text nennt nur die Datenarten, die für das jeweilige Konto genehmigt wurden, auch wenn es keine solchen Daten hatte.
user_notice-unnamed = Durch eine Suche gefundene Nutzer
user_notice-subject = Betreff
user_notice-text = Nachricht
user_notice-list-hint = Die Stelle kennt durch eine Suche gefundene Nutzer nur unter Pseudonymen. Fügen Sie einen Export der Konten Ihres Dienstes hinzu, eines pro Zeile oder als CSV-Datei mit einer Spalte „account“. Die Liste wird nicht gespeichert.
user_notice-anyway = Die übrigen Nutzer trotzdem unterrichten
user_notice-missing = Wählen Sie eine Liste mit den Konten aller Nutzer. Es wurde nichts bestätigt.
user_notice-unreadable = Wählen Sie eine Textdatei oder eine CSV-Datei mit einer Spalte „account“, die als UTF-8 gespeichert ist. Diese Datei war nicht lesbar, und es wurde nichts bestätigt.
user_notice-check = Eine zugestellte Mitteilung lässt sich nicht zurückholen
user_notice-checked = Ich habe geprüft, dass keine Anordnung, Verlängerung oder Vorschrift verbietet, diese Nutzer zu unterrichten
user_notice-check-error = Bestätigen Sie, dass nichts die Unterrichtung verbietet
user_notice-confirm = Mitteilung bestätigen
user_notice-extend = Geheimhaltung verlängern
user_notice-extend-hint = Tragen Sie hier ein, wenn die Behörde eine längere Geheimhaltung anordnet. Noch nicht zugestellte Mitteilungen werden angehalten und müssen danach neu bestätigt werden.
user_notice-last-day = Letzter Tag der Geheimhaltung
user_notice-last-day-hint = Die Anordnung bleibt geheim, bis dieser Tag in allen Zeitzonen vorbei ist.
user_notice-last-day-error = Geben Sie einen Tag innerhalb der nächsten zehn Jahre ein
user_notice-basis = Entscheidung
user_notice-basis-hint = Gericht, Datum und Aktenzeichen der Entscheidung, die die Geheimhaltung verlängert.
user_notice-basis-error = Nennen Sie die Entscheidung in höchstens 1.024 Bytes
user_notice-recorded-by = Eingetragen von
user_notice-cancelled-by = Aufgehoben von
user_notice-cancel = Verlängerung aufheben
user_notice-cancel-hint = Tun Sie das nur, wenn sie irrtümlich eingetragen oder von der Behörde aufgehoben wurde. Tragen Sie zuerst die richtige Verlängerung ein.
user_notice-extension = Verlängerung bis
user_notice-extension-error = Wählen Sie die Verlängerung, die Sie aufheben möchten

## user_notice, stage: The name and the meaning of each stage.

user_notice-stage-not-owed = Keine Mitteilung
user_notice-stage-not-owed-meaning = Es wurden keine Datensätze an eine Behörde herausgegeben.
user_notice-stage-by-authority = Nutzer nicht unterrichten
user_notice-stage-by-authority-meaning = Bei dieser Art von Anordnung ist das Sache der anordnenden Behörde.
user_notice-stage-secret = Noch geheim
user_notice-stage-secret-meaning = Niemand darf den Nutzer unterrichten. Die Aufgabe erscheint auf der Liste, sobald die Geheimhaltung endet.
user_notice-stage-due = Zu bestätigen
user_notice-stage-due-meaning = Der Stelle ist keine fortdauernde Geheimhaltung bekannt. Die Mitteilung geht erst hinaus, wenn Sie sie bestätigen.
user_notice-stage-confirmed = Bestätigt
user_notice-stage-confirmed-meaning = Ihr Dienst kann die Mitteilung jetzt abholen und zustellen.
user_notice-stage-reported = Abzuschließen
user_notice-stage-reported-meaning = Auf Ihren Dienst wartet keine Mitteilung mehr.
user_notice-stage-settled = Abgeschlossen
user_notice-stage-settled-meaning = Eine Person hat erklärt, dass die Nutzer unterrichtet wurden oder werden dürfen.
user_notice-stage-other = In Bearbeitung
user_notice-stage-other-meaning = Solange ein Ersuchen dieser Anordnung offen ist, wird niemand unterrichtet.

## waiting: The texts for finding an order's authority, and for an order whose authority waits to be
## registered.

waiting-authority-name = Name der Behörde
waiting-validator-name = Name der validierenden Behörde
waiting-search-hint = Geben Sie einige Wörter des Namens ein. Die Liste darunter bietet dann die 20 besten Treffer an.
waiting-not-registered = Eine Behörde, die noch nicht im Register steht
waiting-not-at-desk = Die Behörde ist im Register nicht aktiv. Bitten Sie das Grundrechtsgremium um die Aufnahme, und wählen Sie sie dann hier aus. Ihre Eingaben bleiben gespeichert.
waiting-not-in-effect = Der Eintrag der Behörde ist im Register von { $jurisdictions } noch nicht wirksam. Bis dahin würden die Genehmigungsstellen die Anordnung ablehnen. Ihre Eingaben bleiben gespeichert.
waiting-meanwhile = Inzwischen: Daten sichern und der Behörde schreiben
waiting-title = Bis die Behörde im Register steht
waiting-intro = Die Aufnahme einer Behörde braucht zwei Personen und einen Tag. Die Anordnung bleibt auf Ihrer Liste, und ihre Frist läuft.
waiting-preserve = Daten als eigenen Fall sichern
waiting-preserve-hint = Die Sicherung erfolgt nicht im Namen der Behörde. Sie schützt die Daten sofort, danach entscheiden die Prüfenden. Erfassen Sie sie zuerst, dann erwähnt das Schreiben sie.
waiting-placed = Die Sicherung ist erfasst. Sie schützt die Daten, während sie auf die Prüfenden wartet.
waiting-no-accounts = Auf der Seite der Anordnung ist kein Konto gespeichert, daher lässt sich nichts sichern.
waiting-only-accounts = Eine Telefonnummer oder IP-Adresse erfordert eine Suche, die erst nach der Aufnahme der Behörde möglich ist.
waiting-basis = Eigene Entscheidung, bis die Behörde einer Anordnung im Register steht
waiting-letter = Schreiben an die Behörde
waiting-no-address = Die Eingangsstelle kann dieses Schreiben nicht per E-Mail senden, weil ihr eine eingetragene Adresse oder der E-Mail-Dienst fehlt. Laden Sie es herunter, und senden Sie es an eine Adresse aus einem amtlichen Verzeichnis. Verwenden Sie nie eine Adresse aus der Anordnung oder ihrer E-Mail.

## confirmation: The page on which a clerk confirms a preservation to its authority.

confirmation-title = Die Sicherung bestätigen
confirmation-waiting = Eine Sicherung wartet noch auf ein Ausschussmitglied und schützt die Daten bis dahin. Sie können die Bestätigung nach seiner Entscheidung senden.
confirmation-intro = Das Schreiben sagt, was in diesem Moment gesichert ist. Senden Sie es erneut, wenn die Sicherung verlängert oder berichtigt wird.
confirmation-sent = Ich habe das Schreiben auf anderem Weg gesendet
confirmation-unprotected = Möglicherweise sind nicht alle Datensätze gesichert zu: { $subjects }. Das Schreiben sagt das.

## referral
referral-title = Warum das Gremium gefragt wird
referral-protected = Bei der Erfassung wurde festgestellt, dass die Person besonders geschützt ist: { $group }.
referral-refused = Das Gremium hat am { $day } ein früheres Ersuchen zu dieser Person abgelehnt ({ $authority }, { $reference }). Sein Grund: { $reasons }.
referral-conduct = Die Anordnung beschreibt sie als „{ $conduct }“.
referral-objected = Ein Ausschussmitglied, { $who }, hat Einwand erhoben: { $reason }.
referral-taken-back = { $who } hat diesen Einwand zurückgenommen.
referral-vote = Ein Mitglied des Gremiums hat für die Ablehnung gestimmt. Deshalb muss das Gremium weiterhin entscheiden. Der Grund dieses Mitglieds: { $reason }.
referral-ended-order = Zur Anordnung, die am { $entered } erfasst wurde: { $who } { $states } ({ $at }).
referral-ended = In derselben Sache wurde eine Anordnung zurückgenommen, aufgehoben, beanstandet oder nicht rechtzeitig validiert. Prüfen Sie, ob diese hier noch gilt.
referral-offence = Bei der Straftat geht es um Äußerungen oder um Politik, oder eine Richtlinie weist alle Fälle dieser Art oder aus diesem Staat dem Gremium zu.
referral-emergency = Die Anordnung beruft sich auf einen Notfall. Prüfen Sie, ob es die erste Anordnung der unterzeichnenden Person ist und ob nur ein Anruf sie bestätigt.
referral-person = Die Person ist besonders geschützt, etwa als Journalistin oder Anwalt, oder das Gremium hat ein früheres Ersuchen zu ihr abgelehnt.
referral-lacks-order = Die Anordnung und die Feststellungen der Erfassung sind hier nicht lesbar. Es kann daher weitere Gründe geben. Lassen Sie sich beides von einem Ausschussmitglied zeigen.
referral-lacks-requests = Nicht alle früheren Ersuchen konnten gelesen werden. Vielleicht hat das Gremium ein weiteres zu dieser Person abgelehnt.
referral-unknown = Die Gründe können gerade nicht gelesen werden. Fragen Sie ein Ausschussmitglied, bevor Sie entscheiden.
referral-disputes = Einwände und Stimmen des Gremiums
