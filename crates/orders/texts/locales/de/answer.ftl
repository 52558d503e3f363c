### Die Schreiben, Antworten und Formulare für Behörden und die Benachrichtigung des Nutzers.
### Die englische Datei erklärt, wo ein Text erscheint und welche Werte er enthält.

## annex: The annex of an answer: what was looked up, the records of each account, and a certificate
## of authenticity.

annex-account = Konto
annex-data = Daten
annex-stored = Gespeichert (UTC)
annex-files-certified = Diese Dateien enthalten dieselben Datensätze. Ihre SHA-256-Prüfsummen zeigen jede Änderung.
annex-may-be-incomplete = Diese Datensätze können unvollständig oder überholt sein. Die Hinweise in unserem Schreiben nennen den Grund und sind Teil dieser Bescheinigung.
annex-escapes = Zeichen, die dieses Dokument nicht darstellen kann, stehen als Unicode-Codepunkte in eckigen Klammern. Die Dateien records.csv und records.json enthalten die ursprünglichen Zeichen.
annex-as-of-utc = Stand (UTC)
annex-period-searched-utc = Durchsuchter Zeitraum (UTC)
annex-records = Datensätze
annex-none = keine
annex-none-readable = keine lesbar
annex-may-be-unreadable = Wo die Tabelle „keine lesbar“ nennt, können solche Daten unter den Datensätzen sein, die wir nicht lesen konnten.
annex-where-table-says-none = { $search } hat keine solchen Daten ergeben, wo die Tabelle „keine“ nennt.
annex-matched-logins = Weitere Datensätze, über die unsere Suche ein Konto gefunden hat: { $count }.
annex-found-by = Gefunden über:
annex-service-gave-times-phone = Die Zeiten einer Nummer hat unser Dienst angegeben. Von wann bis wann sie erfasst war, ist nur minutengenau bekannt.
annex-value-after-possible-error = Der Wert nach ± ist die mögliche Abweichung der Uhr, wie unser Dienst sie angegeben hat.
annex-defaults = In älteren Datensätzen haben wir „tcp“ und „Anmeldung“ auch als Vorgabe erfasst, wenn unser Dienst kein Protokoll oder Ereignis nannte.
annex-stretches = Ein Eintrag mit „letzter von“ nennt den ersten und den letzten von so vielen Datensätzen einer Adresse. Er belegt keine Nutzung dazwischen, und Einträge können sich zeitlich überschneiden. Die Dateien enthalten jeden Datensatz.
annex-last-of = letzter von { $count }
annex-phone-number = Telefonnummer
annex-from-utc = Erfasst ab (UTC)
annex-or-earlier = { $minute } oder früher
annex-last-confirmed-utc = Letzte Meldung in dieser Anlage (UTC)
annex-until-utc = Erfasst bis (UTC)
annex-last-confirmation = letzte Meldung:
annex-ip-address = IP-Adresse
annex-time-utc = Zeit (UTC)
annex-source-port = Quellport
annex-protocol = Protokoll
annex-event = Ereignis
annex-certificate-of-authenticity = Echtheitsbescheinigung
annex-number-of-records = Anzahl der Datensätze:
annex-request-in-our-log = Vorgang in unserem Protokoll:
annex-provider = Anbieter:
annex-i-certify-the-following = Ich bescheinige Folgendes:
annex-place-and-date = Ort und Datum:
annex-file = Datei
annex-kind-label-ip = IP-Adressen
annex-kind-label-phone = Hinterlegte Nummer
annex-kind-label-phone-phone-numbers = Telefonnummern
annex-order-issued-on = Anordnung erlassen am
annex-legal-basis = Rechtsgrundlage:
annex-period-ordered = Verlangter Zeitraum:
annex-all-on-record = alle gespeicherten Daten
annex-period-considered-utc = Betrachteter Zeitraum (UTC):
annex-account-not-known = Konto nicht bekannt
annex-continued = Fortsetzung

## annex_iii: Annex III of Regulation (EU) 2023/1543. The English and French texts are those of the
## Official Journal (© European Union, https://eur-lex.europa.eu). The German text is a translation
## of them, and may differ from the official one.

annex_iii-title = INFORMATIONEN ÜBER DIE UNMÖGLICHKEIT, EIN EPOC/EPOC-PR AUSZUFÜHREN
annex_iii-annex = Anhang III der Verordnung (EU) 2023/1543
annex_iii-not-applicable = entfällt
annex_iii-section-a = ABSCHNITT A: Betroffene Bescheinigung
annex_iii-section-b = ABSCHNITT B: Betreffende Behörde(n)
annex_iii-section-c = ABSCHNITT C: Adressat des EPOC/EPOC-PR
annex_iii-section-d = ABSCHNITT D: Gründe für die Nichtausführung
annex_iii-section-e = ABSCHNITT E: Widersprechende Verpflichtungen aus dem Recht eines Drittlands
annex_iii-section-f = ABSCHNITT F: Ersuchen um zusätzliche Informationen/Klarstellung
annex_iii-section-g = ABSCHNITT G: Sicherung der Daten
annex_iii-section-h = ABSCHNITT H: Kontaktdaten der benannten Niederlassung/des Vertreters des Diensteanbieters
annex_iii-certificate-concerned = Die folgenden Informationen betreffen:
annex_iii-certificate-production = eine Bescheinigung über eine Europäische Herausgabeanordnung (EPOC)
annex_iii-certificate-preservation = eine Bescheinigung über eine Europäische Sicherungsanordnung (EPOC-PR)
annex_iii-authorities-issuing-authority = Anordnungsbehörde
annex_iii-authorities-file-number-issuing = Aktenzeichen der Anordnungsbehörde
annex_iii-authorities-if-applicable-validating = Gegebenenfalls validierende Behörde
annex_iii-authorities-if-applicable-file = Gegebenenfalls Aktenzeichen der validierenden Behörde
annex_iii-authorities-date-issue-epoc = Datum der Ausstellung des EPOC/EPOC-PR
annex_iii-authorities-date-receipt-epoc = Datum des Eingangs des EPOC/EPOC-PR
annex_iii-authorities-if-applicable-enforcing = Gegebenenfalls Vollstreckungsbehörde
annex_iii-authorities-if-available-file = Falls bekannt, Aktenzeichen der Vollstreckungsbehörde
annex_iii-addressee-addressee-epoc-epoc = Adressat des EPOC/EPOC-PR
annex_iii-addressee-file-number-addressee = Aktenzeichen des Adressaten
annex_iii-point-a = a) Das EPOC/EPOC-PR kann aus folgenden Gründen nicht oder nicht fristgerecht ausgeführt werden:
annex_iii-point-b = b) Bitte erläutern Sie die unter Buchstabe a genannten Gründe näher, und nennen und erläutern Sie erforderlichenfalls sonstige, dort nicht aufgeführte Gründe:
annex_iii-other-reason = Sonstiger, unter Buchstabe a nicht aufgeführter Grund:
annex_iii-reasons-it-is-incomplete = es ist unvollständig
annex_iii-reasons-contains-manifest-errors = es enthält offensichtliche Fehler
annex_iii-reasons-does-not-contain = es enthält keine ausreichenden Angaben
annex_iii-reasons-does-not-concern = die Daten waren bei Eingang weder vom Anbieter noch in dessen Auftrag gespeichert
annex_iii-reasons-other-reasons-de = andere Gründe einer faktischen Unmöglichkeit aufgrund von Umständen, die bei Eingang des EPOC/EPOC-PR weder dem Adressaten noch dem Diensteanbieter anzulasten waren
annex_iii-reasons-european-production-order = die Europäische Herausgabeanordnung/Sicherungsanordnung wurde nicht von einer Anordnungsbehörde nach Artikel 4 der Verordnung (EU) 2023/1543 erlassen oder validiert
annex_iii-reasons-european-production-order-obtain-traffic = die Europäische Herausgabeanordnung zur Erlangung von Verkehrsdaten, die nicht ausschließlich zur Identifizierung des Nutzers im Sinne des Artikels 3 Nummer 10 der Verordnung (EU) 2023/1543 angefordert werden, oder von Inhaltsdaten wurde wegen einer Straftat erlassen, die nicht unter Artikel 5 Absatz 4 der Verordnung (EU) 2023/1543 fällt
annex_iii-reasons-service-not-covered = der Dienst fällt nicht unter die Verordnung (EU) 2023/1543
annex_iii-reasons-data-requested-protected = die angeforderten Daten sind durch Immunitäten oder Vorrechte nach dem Recht des Vollstreckungsstaats geschützt oder fallen unter Vorschriften zur Bestimmung oder Beschränkung der strafrechtlichen Verantwortlichkeit in Bezug auf die Pressefreiheit oder die Freiheit der Meinungsäußerung in anderen Medien, die der Ausführung der Anordnung entgegenstehen
annex_iii-reasons-compliance-european-production = die Befolgung der Europäischen Herausgabeanordnung stünde im Widerspruch zum geltenden Recht eines Drittlands. Bitte auch Abschnitt E ausfüllen.
annex_iii-conflict-title-law-third = Bezeichnung der Rechtsvorschrift(en) des Drittlands
annex_iii-conflict-applicable-statutory-provision = anwendbare gesetzliche Bestimmung(en) und ihr Wortlaut
annex_iii-conflict-explain-why-law = warum die Rechtsvorschrift in diesem Fall anwendbar ist
annex_iii-conflict-explain-why-consider = warum in diesem Fall ein Widerspruch besteht
annex_iii-conflict-explain-link-between = Verbindung zwischen dem Diensteanbieter und dem betreffenden Drittland
annex_iii-conflict-possible-consequences-addressee = mögliche Folgen der Befolgung der Europäischen Herausgabeanordnung für den Adressaten, einschließlich drohender Sanktionen
annex_iii-conflict-any-relevant-additional = weitere sachdienliche Angaben
annex_iii-interests-nature-conflicting-obligation = Art der widersprechenden Verpflichtung, einschließlich des nach dem Recht des Drittlands geschützten Interesses:
annex_iii-interests-fundamental-rights-individuals = Grundrechte natürlicher Personen
annex_iii-interests-fundamental-interests-third = grundlegende Interessen des Drittlands im Bereich der nationalen Sicherheit und Verteidigung
annex_iii-interests-other-interests = sonstige Interessen
annex_iii-further = Für die Ausführung des EPOC/EPOC-PR werden weitere Informationen der Anordnungsbehörde benötigt:
annex_iii-preservation-the-requested-data = Die angeforderten Daten:
annex_iii-preservation-being-preserved-until = werden gesichert, bis sie herausgegeben werden, bis die Anordnungsbehörde oder gegebenenfalls die Vollstreckungsbehörde mitteilt, dass Sicherung und Herausgabe nicht mehr erforderlich sind, oder bis die Anordnungsbehörde die Informationen übermittelt, mit denen sich die Daten eingrenzen lassen
annex_iii-preservation-not-being-preserved = werden nicht gesichert (dies sollte nur ausnahmsweise der Fall sein, etwa wenn der Diensteanbieter bei Eingang des Ersuchens nicht über die Daten verfügt oder sie nicht hinreichend bestimmen kann)
annex_iii-tick-one = (bitte ein Kästchen ankreuzen)
annex_iii-contact-name-designated-establishment = Name der benannten Niederlassung/des Vertreters des Diensteanbieters
annex_iii-contact-name-contact-person = Name der Kontaktperson
annex_iii-contact-post-held = Funktion
annex_iii-contact-address = Anschrift
annex_iii-contact-tel-no = Telefon
annex_iii-contact-fax-no = Fax
annex_iii-contact-email = E-Mail
annex_iii-contact-name-authorised-person = Name der bevollmächtigten Person
annex_iii-contact-date = Datum
annex_iii-signature = Unterschrift oder Siegel

## attribution: Explains what links an account to an IP address in an order.

attribution-same = gleicher Port
attribution-different = anderer Port
attribution-port-not-compared = Port nicht verglichen
attribution-same-same-second = gleiche Sekunde
attribution-same-minute = gleiche Minute
attribution-within-error = innerhalb des Uhrenfehlers
attribution-different-different-time = andere Zeit
attribution-not-ordered = Zeit nicht verglichen
attribution-warning-same = Dieses Konto hat den Port aus Ihrer Anordnung benutzt. Unsere Daten zeigen aber nicht, dass dies zur dort genannten Zeit geschah.
attribution-warning-different = Der Port jeder dieser Nutzungen weicht von dem in Ihrer Anordnung ab. Dieses Konto kann einer anderen Person gehören, die dieselbe Adresse benutzt hat.
attribution-port-not-shown = Diese Antwort belegt nicht, dass dieses Konto einen in Ihrer Anordnung genannten Port benutzt hat. Das Konto kann einer anderen Person gehören, die dieselbe Adresse benutzt hat.
attribution-port-not-stored = Wo der Quellport als unbekannt angegeben ist, hat unser Dienst zu dieser Nutzung keinen gespeichert.
attribution-may-be-forged = Eine oder mehrere Nutzungen dieser Adresse durch dieses Konto sind möglicherweise gefälscht. Sie können gespeichert worden sein, als Unbefugte Datensätze hinzufügen konnten.
attribution-nobody-named = Andere haben diese Adresse benutzt, aber keine der verglichenen Nutzungen hat einen in Ihrer Anordnung genannten Port. Wir ordnen diese Adresse deshalb niemandem zu.
attribution-others-not-named = Die von uns verglichenen Nutzungen dieser Adresse durch andere haben andere Ports. Wir ordnen ihnen diese Adresse nicht zu.
attribution-others-not-compared = Diese Antwort vergleicht die Ports der übrigen gefundenen Konten nicht. Eines von ihnen kann einen in Ihrer Anordnung genannten Port benutzt haben.
attribution-accounts-with-other-ports = Konten mit anderen Ports:
attribution-ip-address = IP-Adresse
attribution-none-fits = Konten, die diese Adresse benutzt haben: { $count }. Unsere Daten zeigen nicht, dass eines davon sie zu der Zeit und mit dem Port benutzt hat, die Ihre Anordnung meint. Wir nennen deshalb niemanden.
attribution-port = Port
attribution-the-whole-minute = die ganze Minute
attribution-search-looked-address-period = Mehrere Personen können eine Adresse zugleich benutzen, auch mehr, als unsere Suche gefunden hat.
attribution-login-with-another-port = Nutzung mit anderem Port:
attribution-further-logins-with-other-ports = Weitere solche Nutzungen:
attribution-account = Konto:
attribution-unknown = unbekannt
attribution-accounts-found = Gefundene Konten:
attribution-these-answer = Davon in dieser Antwort:
attribution-your-order-names = Ihre Anordnung nennt:
attribution-these-other-ports = Davon mit anderen Ports:
attribution-do-not-know-port = Port und Sekunde der gefundenen Nutzung kennen wir nicht, weil dieser Datensatz verschlüsselt ist und für diese Antwort nicht geöffnet wurde. Eine Anordnung zu den IP-Adressen dieses Kontos in dieser Zeit würde ihn umfassen.
attribution-time-utc = Zeit (UTC)
attribution-source-port = Quellport
attribution-event = Ereignis
attribution-compared-with-your-order = Vergleich mit Ihrer Anordnung
attribution-enclosed-records-further-logins = Die beigefügten Datensätze enthalten weitere Nutzungen dieser Adresse.

## authenticity: The statements of the certificate of authenticity, and the text that a state adds
## to them.

authenticity-certified-1 = Ich bin befugt, diese Erklärung für den Anbieter abzugeben, und weiß, wie er seine Daten aufbewahrt.
authenticity-certified-2 = Der Anbieter bewahrt solche Daten im gewöhnlichen Geschäftsbetrieb auf.
authenticity-certified-3 = Die Datensätze in dieser Antwort stimmen mit den beim Anbieter gespeicherten überein.
authenticity-only-prompt = Für die unter Nummer { $statement } gezählten Datensätze, und nur für diese, bescheinige ich außerdem aus eigener Kenntnis des Geschäftsbetriebs des Anbieters:
authenticity-us-statement-1 = Ich verwahre diese Datensätze oder bin aus anderem Grund geeignet, sie zu bescheinigen.
authenticity-us-statement-2 = Ich erteile diese Bescheinigung für die Zwecke der Federal Rules of Evidence 803(6), 902(11) und 902(12) und von 18 U.S.C. § 3505, soweit diese anwendbar sind.
authenticity-us-prompt-records-1 = a) Sie wurden zur Zeit der verzeichneten Nutzungen oder Änderungen oder kurz danach erstellt, und zwar von einer Person, die davon Kenntnis hatte, oder aus Angaben, die eine solche Person übermittelt hat.
authenticity-us-prompt-records-2 = b) Sie wurden im Rahmen einer regelmäßig ausgeübten Geschäftstätigkeit des Anbieters aufbewahrt.
authenticity-us-prompt-records-3 = c) Solche Datensätze zu erstellen, war ständige Übung dieser Geschäftstätigkeit.
authenticity-us-prompt-records-4 = d) Ihre Kopien in dieser Antwort sind Duplikate der gespeicherten Originale.
authenticity-us-declaration-1 = Nur bei Unterzeichnung außerhalb der Vereinigten Staaten auszufüllen, und nur, wenn es zutrifft: Ich unterzeichne in ____________________ (Staat), und eine falsche Angabe in dieser Bescheinigung wäre nach dem Recht dieses Staates strafbar.
authenticity-us-declaration-2 = Ich erkläre bei Strafe des Meineids nach dem Recht der Vereinigten Staaten von Amerika, dass das Vorstehende wahr und richtig ist. Unterzeichnet am unten genannten Tag.

## caveats: The general sentences that say what an answer leaves open.

caveats-deletion = Eine Suche ohne Ergebnis beweist nicht, dass ein Konto nicht bestand oder nicht benutzt wurde. Die Löschung eines Kontos oder ein Löschantrag kann Daten vor dem Ende ihrer Aufbewahrungsfrist entfernen.
caveats-deleted-numbers = Gelöschte Daten können wir nicht prüfen; ein Konto kann daher eine Nummer gehabt haben, die wir nicht mehr finden.
caveats-closed-account = Ein geschlossenes oder gesperrtes Konto hat möglicherweise keine aktuelle Nummer; eine Anordnung mit Zeitraum erfasst aber seine früheren Nummern, soweit wir sie noch aufbewahren.
caveats-newest-only = Lassen mehrere Rechtsräume eine Anordnung zu, gilt nur die neueste ihrer Adressen als die letzte; in den übrigen können ältere erfasst sein.
caveats-no-inference = Dies steht in jeder solchen Antwort und besagt nicht, ob etwas davon geschehen ist.
caveats-kinds = Wir antworten hier nur zu Telefonnummern und IP-Adressen.
caveats-not-included = Gelöschte und zurückgenommene Datensätze sind nicht enthalten.

## date: Dates.

date-written = { $day }. { $month } { $year }
date-month-january = Januar
date-month-february = Februar
date-month-march = März
date-month-april = April
date-month-may = Mai
date-month-june = Juni
date-month-july = Juli
date-month-august = August
date-month-september = September
date-month-october = Oktober
date-month-november = November
date-month-december = Dezember

## denial: The subject of a sentence which says that nothing was found. It is the `$search` of other texts.

denial-search-of = Unsere Suche vom { $minute } UTC
denial-search = Unsere Suche

## doubt: States a reported end of a phone number that the provider does not rely on, and why.

doubt-mark-unconfirmed = Ende gemeldet für { $minute } (unbestätigt)
doubt-mark-unmatched = mögliches Ende gemeldet für { $minute } (betrifft möglicherweise eine andere Nummer)
doubt-mark-other = Ende gemeldet für { $minute } (möglicherweise gefälscht)
doubt-ended-latest = ; erfasst längstens bis { $minute }
doubt-reservation-unconfirmed = Unser Dienst hat gemeldet, dass dieses Konto am { $minute } UTC eine Telefonnummer aufgegeben hat oder umgezogen ist. Die Bestätigung dieser Meldung steht aus, weil ungewöhnlich viele solche Meldungen eingegangen sind. Möglicherweise hatte das Konto die Nummer seitdem nicht mehr.
doubt-reservation-unmatched = Unser Dienst hat gemeldet, dass dieses Konto am { $minute } UTC eine Telefonnummer aufgegeben hat oder hatte. Welche Nummer diese Meldung betrifft, können wir nicht feststellen. Möglicherweise hatte das Konto die Nummer seitdem nicht mehr.
doubt-reservation-other = Uns wurde gemeldet, dass dieses Konto am { $minute } UTC eine Telefonnummer aufgegeben oder ersetzt hat oder umgezogen ist. Die Meldung kann gefälscht sein, weil Unbefugte bei ihrem Eingang möglicherweise solche Meldungen senden konnten. Ob das Konto die Nummer seitdem hatte, wissen wir nicht.

## elsewhere: A later confirmation of a phone number in another jurisdiction.

elsewhere-confirmed-again = für { $minute } wurde erneut eine Nummer gemeldet
elsewhere-may-be-forged = { $minute } (möglicherweise gefälscht)
elsewhere-ended-at-the-latest = { $confirmation }; erfasst längstens bis { $minute }
elsewhere-may-have-lost-number = Unser Dienst hat für { $minute } erneut eine Nummer dieses Kontos gemeldet. Möglicherweise hatte das Konto die Nummer aus Ihrer Anordnung danach nicht mehr.
elsewhere-stored-late = Eine spätere Meldung einer Nummer ist auf einen Zeitpunkt vor dem Zeitraum datiert, wurde aber am Tag der Anordnung oder später gespeichert. Wir haben das Konto deshalb nicht ausgeschlossen.
elsewhere-not-asked = Wir konnten nicht in jedem anderen Rechtsraum nachfragen, ob für das Konto erneut eine Nummer gemeldet wurde.
elsewhere-period-not-checked = Wir konnten nicht alle Meldungen zu diesem Konto prüfen. Möglicherweise hat es diese Nummer früher als angegeben erhalten oder aufgegeben.
elsewhere-holder-not-checked = Dass unsere Suche zu einem Konto geführt hat, beweist nicht, dass es diese Nummer im Zeitraum hatte, denn wir konnten nicht prüfen, ob für das Konto in einem anderen Rechtsraum eine Nummer gemeldet worden war.
elsewhere-former-holder = Ein Konto war mit { $number } erfasst, aber unser Dienst hat für { $minute }, vor dem Zeitraum Ihrer Anordnung, erneut eine Nummer dieses Kontos gemeldet. Wir können deshalb nicht sagen, dass es diese Nummer in dem Zeitraum hatte, und nennen es nicht.

## failed_rule: Explanations and remedies that several rules share.

failed_rule-nothing = {""}
failed_rule-contact-us = Bitte wenden Sie sich an uns, damit wir die Angaben zu Ihrer Behörde prüfen können.
failed_rule-excluded = Nach unseren Richtlinien für Auskünfte geben wir wegen der in der Anordnung genannten Straftat keine Daten heraus, unabhängig von der angedrohten Strafe.

## failed_rule, new: The explanation and the remedy for each rule.

failed_rule-r01 = Ihre Behörde ist bei uns derzeit nicht für Anordnungen dieser Art registriert.
failed_rule-r01-accept-orders-only = Wir nehmen Anordnungen nur von registrierten Behörden an, deren Identität wir prüfen können.
failed_rule-r02 = Sie trägt keine gültige elektronische Signatur einer bei uns registrierten Person.
failed_rule-r04-type-order-cannot = Mit dieser Art von Anordnung können Daten der verlangten Kategorie nicht erlangt werden.
failed_rule-r04-please-use-type = Bitte verwenden Sie die Art von Anordnung, die das Gesetz für diese Daten vorsieht.
failed_rule-r05-according-records-authority = Nach unseren Unterlagen darf Ihre Behörde in der angegebenen Eigenschaft Daten dieser Kategorie nicht verlangen.
failed_rule-r05-please-order-issued = Bitte lassen Sie die Anordnung von einer zuständigen Behörde erlassen, oder teilen Sie uns mit, falls unsere Unterlagen unrichtig sind.
failed_rule-r06 = Bei uns ist nicht vermerkt, dass eine zuständige Behörde Ihre Anordnung bestätigt hat.
failed_rule-r06-could-not-confirm = Wir konnten nicht feststellen, dass die darin genannte Behörde die Anordnung bestätigt hat.
failed_rule-r06-please-send-order = Bitte senden Sie uns die Anordnung erneut, mit der elektronischen Signatur dieser Behörde.
failed_rule-r07-could-not-verify = Wir konnten die Signatur der Anordnung nicht bestätigen: Entweder sind ihre Dateien nicht die signierten, oder das Zertifikat war beim Signieren nicht gültig.
failed_rule-r07-please-sign-order = Bitte signieren Sie die Anordnung mit einem gültigen Zertifikat, und senden Sie sie erneut mit allen Dateien.
failed_rule-r07 = Wir dürfen eine Anordnung nur innerhalb ihrer Geltungsdauer ausführen. Nennt eine Anordnung kein Ende, nehmen wir sie nach unserer eigenen Praxis 366 Tage lang an.
failed_rule-r10 = Die Straftat erreicht nicht die Schwere, die das Gesetz für Daten dieser Kategorie verlangt.
failed_rule-r11 = Wir geben Daten nur heraus, wenn das Verhalten sowohl am Ort der Speicherung als auch an unserem Sitz strafbar ist. Das in der Anordnung beschriebene Verhalten erfüllt diese Voraussetzung nicht.
failed_rule-r13-disclose-data-only = Wir geben Daten nur heraus, wenn das Verhalten auch gegen unsere Nutzungsbedingungen verstößt. Ein solcher Verstoß ergibt sich aus der Anordnung nicht.
failed_rule-r13-if-service-used = Wurde unser Dienst für die Tat benutzt, legen Sie bitte dar, auf welche Weise.
failed_rule-r13 = Die Anordnung betrifft ein Opfer oder einen Zeugen. Wir geben diese Daten nur zu Personen heraus, die der Tat verdächtig, angeklagt oder ihretwegen verurteilt sind.
failed_rule-r15-period-covers-too = Der erfasste Zeitraum ist zu lang.
failed_rule-r15-please-limit-shorter = Bitte beschränken Sie sie auf einen kürzeren Zeitraum.
failed_rule-r16 = Sie betrifft zu viele Personen oder Datensätze.
failed_rule-r17-order-asks-kind = Die Anordnung verlangt eine Art von Daten oder eine Suche nach Telefonnummer oder IP-Adresse, die wir für diese Art von Anordnung und den angegebenen Zweck nicht bereitstellen können.
failed_rule-r17-please-identify-each = Bitte bezeichnen Sie jede Person durch ihr Konto, und verlangen Sie nur Daten, die diese Art von Anordnung erfasst.
failed_rule-r21-could-not-confirm = Wir konnten diese Anordnung nicht als Notfallanordnung Ihrer Behörde bestätigen.
failed_rule-r21-if-life-danger = Ist ein Leben in Gefahr, rufen Sie uns bitte sofort an. Andernfalls senden Sie uns bitte eine gewöhnliche Anordnung.
failed_rule-r22 = Bei uns ist nicht vermerkt, dass Ihre Notfallanordnung fristgerecht bestätigt wurde.

## grounds: States the grounds for a refusal: what exactly is wrong with the order, and on which
## provisions the refusal rests.

grounds-object = Wenn Sie diese Einschätzung nicht teilen, nennen Sie uns bitte schriftlich Ihre Gründe und geben Sie dabei unser Zeichen an.
grounds-missing-facts = Bitte schildern Sie die vorgeworfene Tat, den Bezug jeder Person zu ihr und den Grund, aus dem Sie diese Daten benötigen.
grounds-missing-formalities = Bitte nennen Sie die Rechtsgrundlage, die Straftat und ihre Höchststrafe, und senden Sie die Anordnung mit Datum und Unterschrift erneut.
grounds-subscriber-data = Möglicherweise kommt eine Anordnung in Betracht, die auf Teilnehmerdaten beschränkt ist.
grounds-unfinished = Wir konnten nicht alle erforderlichen Angaben und Bestätigungen fristgerecht einholen.
grounds-regulation = Verordnung (EU)
grounds-article = Artikel
grounds-order-of-date = vom
grounds-cannot-carry-out-part = Einen Teil Ihrer Anordnung{ $dated } können wir nicht ausführen.
grounds-cannot-carry-out = Ihre Anordnung{ $dated } können wir nicht ausführen.
grounds-quoted-offence = Die Anordnung beschreibt die Tat als „{ $offence }“.
grounds-legal-basis = Rechtsgrundlage:
grounds-regulation-eu-2016-679 = {" "}(Verordnung (EU) 2016/679, Artikel 6 Absatz 1)
grounds-duty-of-secrecy = Personenbezogene Daten dürfen wir nur herausgeben, soweit das Gesetz es verlangt oder erlaubt{ $provision }.
grounds-examined-order-under-provisions = Geprüft haben wir Ihre Anordnung anhand der darin genannten Vorschriften:
grounds-in-conjunction-with = {" "}in Verbindung mit{" "}
grounds-cited-paragraph = {" "}Absatz { $paragraph }

## heading: The heading of every letter and form: the sender, the authority and the references of
## the order.

heading-greeting = Sehr geehrte Damen und Herren,
heading-closing = Mit freundlichen Grüßen
heading-your-reference = Ihr Zeichen:
heading-our-reference = Unser Zeichen:
heading-order-received-on = Anordnung eingegangen am
heading-name-and-position = Name und Funktion

## impossibility: The punctuation of the form in Annex III.

impossibility-colon = :

## letter: The letters about one request.

letter-covered = Diese Antwort umfasst die Daten, die wir in folgendem Rechtsraum aufbewahren:
letter-shared-address = Bei einigen IPv4-Adressen ist der Quellport nicht bekannt. Andere Personen können dieselbe Adresse zur selben Zeit benutzt haben.
letter-may-lack-records = Zum Zeitpunkt unserer Suche hatten Unbefugte möglicherweise Datensätze entfernt oder verborgen. Diese Antwort kann deshalb unvollständig sein. Wo sie erklärt, dass keine Daten gespeichert sind oder gefunden wurden, beweist das nicht, dass es keine gibt.
letter-retracted = Wir haben einige gespeicherte Datensätze der angefragten Arten zurückgenommen, weil sie sich als falsch erwiesen haben. Diese Antwort lässt solche Datensätze aus. Das bedeutet nicht, dass einer von ihnen Ihre Anordnung betraf.
letter-undone-late = Wir hatten einige gespeicherte Datensätze der angefragten Arten zurückgenommen und haben dies inzwischen rückgängig gemacht. Einige können in der Zwischenzeit gelöscht worden sein. Diese Antwort kann deshalb unvollständig sein, und eine Telefonnummer kann früher geendet haben als angegeben. Das bedeutet nicht, dass einer dieser Datensätze Ihre Anordnung betraf.
letter-retractions-unchecked = Eines unserer Systeme hat nicht geantwortet, als dieses Schreiben erstellt wurde. Wir konnten daher nicht prüfen, ob dort Datensätze verloren gegangen sind, zurückgenommen oder wiederhergestellt wurden. Diese Antwort kann deshalb unvollständig sein. Das bedeutet nicht, dass dieses System Datensätze enthält, die Ihre Anordnung betreffen.
letter-reason = Begründung:
letter-records-enclosed = Anzahl der Datensätze in der beigefügten Antwort: { $records }. Alle Zeiten sind in UTC angegeben.
letter-only-part = Das betrifft nur einen Teil Ihrer Anordnung.
letter-rest-separately = Den übrigen Teil beantworten wir gesondert.

## letter, subject: The letter's subject line, which also serves as the subject of a message.

letter-subject-refusal = Ihre Anordnung wird nicht ausgeführt
letter-subject-refusal-of-part = Ein Teil Ihrer Anordnung wird nicht ausgeführt
letter-subject-questions = Rückfragen zu Ihrer Anordnung
letter-subject-answer-to-your-order = Antwort auf Ihre Anordnung: keine Daten
letter-subject-no-data-for-part = Antwort auf einen Teil Ihrer Anordnung: keine Daten
letter-subject-possibly-lost = Antwort auf Ihre Anordnung: nichts gefunden, aber Datenverlust möglich
letter-subject-not-searched = Antwort auf Ihre Anordnung: Die Suche war unvollständig
letter-subject-answer = Antwort auf Ihre Anordnung

## letter, body: The paragraphs of the letter's body.

letter-refusal = Auf diese Anordnung haben wir keine Daten herausgegeben.
letter-questions-before-can-carry = Bevor wir Ihre Anordnung ausführen können, benötigen wir folgende Angaben:
letter-questions-until-answer-will = Bis zu Ihrer Antwort sichern wir die Daten, soweit wir sie bestimmen können.
letter-no-data = Wir haben Ihre Anordnung ausgeführt. { $search } hat zu den genannten Personen und dem genannten Zeitraum keine Daten der verlangten Art ergeben.
letter-no-data-for-part = { $search } hat zu einem Teil Ihrer Anordnung keine Daten der verlangten Art ergeben.
letter-nobody-found = Wir haben Ihre Anordnung ausgeführt. { $search } hat zu den darin genannten Telefonnummern oder IP-Adressen für den betreffenden Zeitraum kein Konto ergeben. Wo die Anordnung einen Quellport nennt, gilt das für diesen Port; andere können die Adresse benutzt haben.
letter-possibly-lost = { $search } hat in den noch vorhandenen Daten keine passenden ergeben. Wir können nicht bestätigen, dass solche Daten nie bei uns gespeichert waren.
letter-answer = Die Datei manifest.json führt alle Dateien mit ihren SHA-256-Prüfsummen auf.

## limits: The limit that a rule found exceeded.

limits-sentence-at-least = Das Höchstmaß der Freiheitsstrafe muss mindestens { $years } betragen.
limits-longest-period = Unsere eigenen Richtlinien erlauben eine Dauer von höchstens { $length }.
limits-largest-size = Nach unseren eigenen Richtlinien liegt die Grenze für diese Anordnung bei { $size }.
limits-and = {" "}und{" "}
limits-year = Jahr
limits-years = Jahre
limits-day = Tag
limits-days = Tagen
limits-hour = Stunde
limits-hours = Stunden
limits-minute = Minute
limits-minutes = Minuten
limits-person = Person
limits-persons = Personen
limits-record = Datensatz
limits-records = Datensätzen

## links: States what weakens the link between an order's phone number or IP address and an account:
## other accounts that fit, and a linking record that is later than the order or may be forged.

links-chosen = Konten, die gleich gut zu { $target } passen: { $count }. Unsere Daten zeigen nicht, welches davon Ihre Anordnung meint.
links-contested = Konten, die zu { $target } passen können: { $count }. Auch andere haben die Adresse benutzt, und unsere Daten weisen nicht eindeutig auf dieses Konto.
links-successive = Konten, die { $target } nacheinander hatten und im Zeitraum gehabt haben können: { $count }. Die Daten eines Kontos können aus einer Zeit stammen, in der es diese Nummer nicht hatte.
links-rivals = Weitere Konten, die nur durch Datensätze zu { $target } passen, die am Tag der Anordnung oder später gespeichert wurden oder gefälscht sein können: { $count }.
links-uncounted-rivals = Weitere Datensätze passen zu { $target }, wurden aber am Tag der Anordnung oder später gespeichert oder können gefälscht sein. Sie können zu einem anderen Konto gehören.
links-shared = Daten in mehr als einem Rechtsraum enthalten { $target }. Sie zeigen nicht, welches Konto Ihre Anordnung meint.
links-missing-search = Unsere Suche in einem anderen Rechtsraum wurde nicht oder nicht vollständig ausgeführt. Ein Konto dort kann besser zu { $target } passen.
links-unnamed-late = Ein Datensatz, der { $target } einem Konto zuordnet, wurde am Tag der Anordnung oder später gespeichert.
links-unnamed-suspect = Ein Datensatz, der { $target } einem Konto zuordnet, ist möglicherweise gefälscht. Er kann gespeichert worden sein, als Unbefugte Datensätze hinzufügen konnten.
links-unnamed-end = Uns wurde gemeldet, dass ein Konto, zu dem { $target } geführt hat, vor dem Ende des Zeitraums eine Telefonnummer aufgegeben hat oder hatte. Diese Meldung ist noch nicht bestätigt, kann gefälscht sein oder kann eine andere Nummer betreffen. Möglicherweise hatte das Konto die Nummer nicht mehr.
links-after-order = Ein Datensatz, der { $target } dem Konto { $account } zuordnet, wurde am { $stored } UTC gespeichert, { $issued }.
links-ignored-end = Eine Meldung, dass das Konto { $account } vor dem Zeitraum die Nummer { $target } aufgegeben oder ersetzt hat oder umgezogen ist, wurde am { $stored } UTC gespeichert, { $issued }. Wir haben das Konto deshalb nicht ausgeschlossen.
links-since-time = nach Erlass der Anordnung ({ $time } UTC)
links-since-date = am Tag der Anordnung ({ $date }) oder später
links-unnamed-ignored-end = Eine Meldung, dass ein Konto vor dem Zeitraum die Nummer { $target } aufgegeben oder ersetzt hat oder umgezogen ist, wurde am Tag der Anordnung oder später gespeichert. Wir haben das Konto deshalb nicht ausgeschlossen.
links-suspect = Ein Datensatz, der { $target } dem Konto { $account } zuordnet, ist möglicherweise gefälscht. Er kann gespeichert worden sein, als Unbefugte Datensätze hinzufügen konnten.

## loss: Tells an authority that a restore or a recovery may have lost data that concern its order.

loss-lost = Nach einem Ausfall unserer Systeme sind möglicherweise Daten verloren gegangen, die { $times } (UTC) gespeichert wurden. Diese Daten können auch frühere Zeiten betreffen. Diese Antwort kann deshalb unvollständig sein. Wo sie erklärt, dass keine Daten gespeichert sind oder gefunden wurden, beweist das nicht, dass es keine gab.
loss-deletions = Auch eine Löschung kann verloren gegangen sein, sodass diese Antwort bereits gelöschte Datensätze enthalten kann.
loss-numbers = Unter den verlorenen Daten kann eine neue Telefonnummer oder das Ende einer Nummer sein. Beginn und Ende einer Nummer sind deshalb unsicher, und das Konto hatte eine genannte Nummer möglicherweise nicht mehr.
loss-searches = Unsere Suche nach einer Telefonnummer oder IP-Adresse kann ein Konto übersehen oder zum falschen Konto geführt haben.
loss-between = zwischen
loss-and = und

## order: The letter that answers a whole order.

order-port = Port
order-title = Antwort auf Ihre Anordnung
order-partial-title = Teilantwort auf Ihre Anordnung
order-opening = wir beantworten Ihre Anordnung zu jedem darin genannten Konto, jeder Telefonnummer und jeder IP-Adresse wie folgt:
order-column-target = Kennung
order-column-result = Ergebnis
order-column-details = Erläuterung
order-partial = Dies ist eine Teilantwort. Zu den noch offenen Kennungen schreiben wir Ihnen erneut. Dass eine Kennung offen ist, besagt nicht, ob oder wo zu ihr Daten gespeichert sind.
order-some-places = Diese Antwort umfasst nur einen Teil der Rechtsräume, in denen wir Daten aufbewahren. Sie besagt nicht, ob in anderen Daten gespeichert sind.
order-coverage = Jede Zeile, die einen Rechtsraum nennt, umfasst nur die Daten, die wir dort aufbewahren. Über andere Rechtsräume sagt sie nichts.
order-only-last-address = Wir nennen nur die letzte Adresse. Frühere Nutzungen können erfasst sein und erfordern eine Anordnung mit Zeitraum.
order-part-of-period = Diese Antwort umfasst nur einen Teil des betrachteten Zeitraums. Die Anlage nennt den Teil, den wir durchsucht haben.
order-period-end = Jeder Zeitraum schließt sein Ende aus. Die Zeit nach dem betrachteten Zeitraum umfasst diese Antwort nicht.
order-unsearched-before = Ihre Anordnung verlangt alle gespeicherten Daten. Unsere Richtlinie begrenzt den Zeitraum einer Anordnung; die Zeit vor dem { $start } UTC haben wir deshalb nicht durchsucht. Diese Antwort besagt nicht, ob frühere Daten vorliegen. Eine weitere Anordnung kann einen früheren Zeitraum nennen.
order-on-record = Eine gemeldete Zeit zeigt nicht, dass die Nummer damals geprüft wurde. Eine Nummer bleibt erfasst, bis unser Dienst ihr Ende, eine andere Nummer, die Löschung des Kontos oder einen Umzug in einen anderen Rechtsraum meldet. Das Konto kann sie schon vorher gehabt, früher verloren oder nach einem Umzug behalten haben.
order-spelling = Jedes Konto haben wir in der Schreibweise der Tabelle gesucht. Konten mit ähnlichem Namen umfasst unsere Antwort nicht.
order-refusal = Gründe der Ablehnung
order-no-inference = Eine Ablehnung nennen wir bei jeder Kennung, die sie betreffen könnte. Sie besagt nicht, ob oder wo zu dieser Kennung Daten gespeichert sind.
order-package-opening = wir beantworten Ihre Anordnung wie folgt:
order-left-out = Ihre Anordnung nennt außerdem Folgendes, das diese Antwort nicht umfasst:
order-note = Hinweis { $number }:
order-note-applies = Hinweis { $numbers } gilt auch hier.
order-notes-apply = Die Hinweise { $numbers } gelten auch hier.
order-partial-search = Unsere Suche hat möglicherweise nicht alle betroffenen Daten erfasst, sodass uns ein Konto entgangen sein kann.
order-results-for = Ergebnisse zu { $account }:
order-results-above = Die Ergebnisse zu { $account } stehen oben.
order-number = Telefonnummer:
order-confirmed = Gemeldet für { $first }
order-confirmed-again = Gemeldet für { $first }; in dieser Anlage zuletzt für { $last }
order-until = im Rechtsraum { $place } erfasst bis { $end }
order-at-least-until = im Rechtsraum { $place } erfasst mindestens bis { $end }
order-end = Ende { $end }
order-no-number = { $search } hat im Rechtsraum { $place } für den Zeitraum der Anlage { $annex } keine Telefonnummer ergeben.
order-no-current-number = { $search } hat im Rechtsraum { $place } keine aktuelle Telefonnummer ergeben.
order-address = IP-Adresse:
order-latest-use = In dieser Anlage zuletzt benutzt: { $login }.
order-matching-use = Passende Nutzung: { $login }.
order-closest-use = Nächstliegende Nutzung: { $login }.
order-further-addresses = Weitere IP-Adressen in der Anlage: { $count }.
order-no-address = { $search } hat im Rechtsraum { $place } für den Zeitraum der Anlage { $annex } keine IP-Adresse ergeben.
order-annex = Anlage { $annex }: Daten im Rechtsraum { $place }
order-annexes = Jede Anlage endet mit einer Echtheitsbescheinigung. Die dort genannten Dateien enthalten dieselben Datensätze und sind nicht Teil dieses Dokuments. Alle Zeiten sind in UTC angegeben.
order-disclosed = Konto: { $accounts }. Datensätze im Rechtsraum { $place }: { $count }. Siehe Anlage { $annex }.
order-doubtful = Unsere Daten beweisen nicht, dass dies der in Ihrer Anordnung gemeinte Nutzer ist.
order-leads-to-account = Unsere Suche hat zu einem Konto geführt, zu dem wir nach den verlangten Daten gesucht haben.
order-leads-to-accounts = Passende Konten: { $count }. Wir haben zu allen nach den Daten gesucht. Für die Konten, die wir nicht nennen, gilt Folgendes.
order-not-enclosed = Das Ergebnis unserer Abfrage liegt diesem Schreiben nicht bei. Falls Sie es nicht mit einer anderen Antwort erhalten haben, fordern Sie es bitte bei uns an.
order-unassigned = Anlage { $annex } enthält Datensätze, die wir keiner Kennung Ihrer Anordnung zuordnen konnten. Wir können nicht sagen, ob sie diese Kennung betreffen.
order-unreadable = Keiner der Datensätze, die wir für Anlage { $annex } lesen konnten, ergibt ein Ergebnis zu dieser Kennung.
order-unreadable-records = { $count ->
    [one] Unsere Suche hat einen Datensatz gefunden, der nicht gelesen werden konnte, weil die Entschlüsselung fehlschlug.
   *[other] Unsere Suche hat { $count } Datensätze gefunden, die nicht gelesen werden konnten, weil die Entschlüsselung fehlschlug.
}
order-unreadable-effect = Diese Antwort ist deshalb unvollständig, und jedes Ergebnis dieser Suche kann betroffen sein. Wo sie erklärt, dass keine Daten gefunden wurden, beweist das nicht, dass es keine gibt.
order-open = Die Bearbeitung dieser Kennung ist noch nicht abgeschlossen.
order-refused = Zu dieser Kennung führen wir die Anordnung nicht aus. Die Gründe stehen unten.
order-rest-refused = Im Übrigen führen wir die Anordnung zu dieser Kennung nicht aus. Die Gründe stehen unten.
order-none-in-annex = { $search } hat im Rechtsraum { $place } für den durchsuchten Zeitraum keine solchen Daten ergeben. Siehe Anlage { $annex }.
order-no-data = { $search } hat im Rechtsraum { $place } keine solchen Daten ergeben ({ $kinds }; { $period } UTC).
order-nobody = { $search } hat dazu im Rechtsraum { $place } für den betreffenden Zeitraum kein Konto ergeben.
order-other-ports = Konten, die diese Adresse benutzt haben: { $count }. Keine ihrer Nutzungen hat einen in Ihrer Anordnung genannten Port. Wir nennen deshalb niemanden.
order-ambiguous = Passende Konten: { $count }. Ihre Anordnung lässt offen, welches gemeint ist; wir nennen deshalb niemanden.
order-successive-holders = Passende Konten: { $count }. Sie hatten diese Nummer nacheinander. Nach unseren Regeln darf eine Nummer nicht für so viele Personen stehen; wir nennen deshalb niemanden. Bitte teilen Sie uns mit, welche Zeit Ihre Anordnung betrifft.
order-match-count = Passende Konten: { $count }.
order-other-matches = Wir haben nicht alle passenden Konten genannt, und Ihre Anordnung kann ein anderes betreffen.
order-shared = Daten in mehr als einem Rechtsraum enthalten diese Nummer oder Adresse, und Ihre Anordnung lässt offen, welches Konto gemeint ist.
order-none-fits-anywhere = Daten in mehr als einem Rechtsraum enthalten diese Adresse. Sie zeigen nicht, dass ein Konto sie zu der Zeit und mit dem Port benutzt hat, die Ihre Anordnung meint. Wir nennen deshalb niemanden.
order-counted-apart = Wir zählen die Konten zu { $target } für jeden Rechtsraum getrennt.
order-ask-for-time = Bitte teilen Sie uns mit, welche Zeit Ihre Anordnung betrifft.
order-ask-for-port = Bitte geben Sie die Zeit auf die Sekunde genau und den Quellport an.
order-period-searched = Nach dieser Adresse haben wir im Zeitraum { $period } UTC gesucht.
order-incomplete = Die Daten im Rechtsraum { $place } konnten wir nur teilweise oder gar nicht durchsuchen; dabei hat sich niemand ergeben. Wir können nicht erklären, dass uns keine solchen Daten vorliegen.
order-rest-not-searched = Wir haben nur nach einem Teil der verlangten Datenarten oder des verlangten Zeitraums gesucht, nicht nach dem Rest.
order-not-searched = Nach den Daten dieser Kennung haben wir nicht gesucht. Das besagt nicht, ob solche Daten gespeichert sind.
order-stopped-carrying-out-part = Wir haben die Ausführung eines Teils Ihrer Anordnung gestoppt. Falls Sie dazu bereits Daten erhalten haben, verwenden Sie diese bitte nicht.

## order, label: The outcome in a few words.

order-label-disclosed = Herausgegeben
order-label-not-enclosed = Nicht beigefügt
order-label-open = Noch offen
order-label-refused = Abgelehnt
order-label-not-held = Nicht vorhanden
order-label-no-records = Keine Datensätze
order-label-not-attributed = Nicht zugeordnet
order-label-unreadable = Nicht lesbar
order-label-not-searched = Nicht gesucht

## order_letter: The kinds of data that the letter names.

order_letter-phone = Telefonnummern
order_letter-ip = IP-Adressen

## order_summary: The summary of an account's records on the first page.

order_summary-semicolon = ;
order_summary-port = Port

## questions, question: The question that each rule puts to the authority.

questions-r04 = Um welches Rechtsinstrument handelt es sich? Bitte verwenden Sie die gesetzliche Bezeichnung.
questions-r07 = Bitte senden Sie uns die unterschriebene Anordnung selbst, mit Ausstellungsdatum und Gültigkeitsdauer.
questions-r08 = Auf welche Rechtsvorschriften stützt sich die Anordnung?
questions-r09 = Wie lautet Ihr Aktenzeichen, wegen welcher Straftat ermitteln Sie, und welches Verhalten wird der Person vorgeworfen?
questions-r10 = Mit welcher Höchststrafe ist die Straftat bedroht?
questions-r13 = Welche Stellung hat die Person im Verfahren: verdächtig, angeklagt, verurteilt, Opfer oder Zeuge?
questions-r14 = Welche Konten betrifft die Anordnung genau?
questions-r15 = Für welchen Zeitraum benötigen Sie die Daten? Zu einer IP-Adresse benötigen wir die genaue Uhrzeit mit Zeitzone und den Quellport.

## reasons, reason: The reason and the remedy for each refusal code.

reasons-authenticity = Wir konnten nicht feststellen, dass die Anordnung von Ihrer Behörde stammt.
reasons-authenticity-remedy = Ist das der Fall, senden Sie sie uns bitte erneut auf Ihrem bei uns registrierten Weg, unterschrieben von einer bei uns registrierten Person.
reasons-invalid-issuing-authority = Für diese Daten verlangt das Gesetz, dass eine andere Behörde die Anordnung erlässt oder bestätigt.
reasons-invalid-issuing-authority-remedy = Bitte lassen Sie Ihre Anordnung von einer Behörde bestätigen, die für Daten dieser Kategorie zuständig ist.
reasons-incomplete = Der Anordnung fehlen Angaben, die sie enthalten muss.
reasons-incomplete-remedy = Bitte ergänzen Sie sie und senden Sie sie erneut.
reasons-manifest-errors = Die Anordnung enthält einen offensichtlichen Fehler.
reasons-manifest-errors-remedy = Bitte berichtigen Sie sie und senden Sie sie erneut.
reasons-insufficient-information = Die Angaben in der Anordnung reichen nicht aus, um sie auszuführen.
reasons-insufficient-information-remedy = Bitte bezeichnen Sie jede Person so genau wie möglich, am besten durch ihr Konto. Zu einer IP-Adresse benötigen wir die genaue Uhrzeit mit Zeitzone und den Quellport.
reasons-service-not-covered = Die Anordnung betrifft einen Dienst oder Daten, für die ihre Rechtsgrundlage nicht gilt.
reasons-service-not-covered-remedy = {""}
reasons-offence-not-covered = Die in der Anordnung genannte Straftat rechtfertigt die Herausgabe dieser Daten nicht.
reasons-offence-not-covered-remedy = {""}
reasons-overbroad = Die Anordnung verlangt mehr Daten, als für ihren Zweck erforderlich und verhältnismäßig ist.
reasons-overbroad-remedy = Bitte beschränken Sie sie auf die Personen, den Zeitraum und die Arten von Daten, die der Fall erfordert.
reasons-not-reachable-use-mla = Eine Anordnung Ihres Staates können wir für diese Daten nicht unmittelbar beantworten.
reasons-not-reachable-use-mla-remedy = Bitte stellen Sie ein Rechtshilfeersuchen.
reasons-conflict-of-law = Die Ausführung der Anordnung würde gegen das Recht eines anderen Staates verstoßen.
reasons-conflict-of-law-remedy = {""}
reasons-immunity-or-privilege = Die Daten scheinen durch eine Immunität oder ein Vorrecht geschützt zu sein.
reasons-immunity-or-privilege-remedy = {""}
reasons-press-or-expression = Die Anordnung scheint die Presse- oder Meinungsfreiheit zu berühren.
reasons-press-or-expression-remedy = {""}
reasons-political-offence = Die Anordnung betrifft eine politische Straftat.
reasons-political-offence-remedy = {""}
reasons-fundamental-rights = Die Ausführung der Anordnung würde die Grundrechte einer Person gefährden.
reasons-fundamental-rights-remedy = {""}
reasons-ne-bis-in-idem = Die Person wurde wegen derselben Tat bereits rechtskräftig verurteilt oder freigesprochen.
reasons-ne-bis-in-idem-remedy = {""}
reasons-not-suspect = Die Anordnung bezeichnet die Person nicht als beschuldigt, was für diese Daten erforderlich ist.
reasons-not-suspect-remedy = Trifft das zu, geben Sie es bitte in der Anordnung an.
reasons-data-not-held = Die verlangten Daten sind bei uns nicht gespeichert.
reasons-data-not-held-remedy = {""}
reasons-not-found = { $search } hat die verlangten Daten nicht ergeben.
reasons-expired = Die Anordnung ist nicht mehr gültig.
reasons-expired-remedy = Benötigen Sie die Daten weiterhin, senden Sie uns bitte eine neue Anordnung.
reasons-de-facto-impossibility = Wir können die Anordnung aus einem Grund nicht ausführen, den wir nicht zu vertreten haben.
reasons-de-facto-impossibility-remedy = {""}
reasons-enforcing-authority = Die Vollstreckungsbehörde hat einen Ablehnungsgrund geltend gemacht.
reasons-enforcing-authority-remedy = Bitte wenden Sie sich an diese Behörde.
reasons-duplicate = Eine Anordnung zu diesen Daten in derselben Sache haben wir bereits erhalten.
reasons-duplicate-remedy = Liegt Ihnen darauf keine Antwort vor oder soll die neue Anordnung die frühere ersetzen, teilen Sie uns das bitte mit. Eine Anordnung, die zurückgenommen, aufgehoben oder nicht rechtzeitig validiert wurde, führen wir nicht mehr aus. Benötigen Sie die Daten noch, erlassen Sie bitte eine neue.

## record: The details of one record.

record-unknown = unbekannt
record-event-login = Anmeldung
record-event-session = Sitzung
record-event-message = Nachricht
record-at-least = mindestens
record-no-end-reported-jurisdiction = in diesem Rechtsraum wurde kein Ende gemeldet
record-uncertain = {" "}(unsicher)

## reservations: The reservations that can apply to one record.

reservations-may-be-forged = Dieses Ergebnis ist möglicherweise gefälscht. Die in der Anlage gekennzeichneten Datensätze können gespeichert worden sein, als Unbefugte Datensätze hinzufügen konnten.
reservations-simultaneous-numbers = Unsere Daten ordnen diesem Konto für dieselbe Zeit mehr als eine Telefonnummer zu. Mindestens eine davon kann falsch oder veraltet sein, und wir können nicht sagen, welche.

## retention: Tells an authority that its order reaches back further than records are kept.

retention-addresses = Im Rechtsraum { $place } bewahren wir IP-Adressen { $days } auf, zur Zeit unserer Suche also ab dem { $day }, { $time } UTC.
retention-ended-numbers = Im Rechtsraum { $place } bewahren wir eine Telefonnummer nach ihrem Ende { $days } auf, zur Zeit unserer Suche also bei einem Ende ab dem { $day }, { $time } UTC.
retention-confirmed-numbers = Im Rechtsraum { $place } bewahren wir eine Telefonnummer ab ihrer gemeldeten Zeit { $days } auf, zur Zeit unserer Suche also bei einer Zeit ab dem { $day }, { $time } UTC.
retention-unstated-addresses = Im Rechtsraum { $place } bewahren wir IP-Adressen nach ihrer Speicherung nur für begrenzte Zeit auf. Danach werden sie gelöscht.
retention-unstated-numbers = Im Rechtsraum { $place } bewahren wir eine Telefonnummer nach ihrer Speicherung nur für begrenzte Zeit auf. Danach wird sie gelöscht, auch wenn das Konto sie noch hat.
retention-older = Ältere werden gelöscht, sofern sie nicht gesichert wurden.
retention-day = Tag
retention-days = Tage

## spelling

spelling-look-alike = das verwechselbare Zeichen { $code }
spelling-invisible = das unsichtbare Zeichen { $code }
spelling-ligature = die Ligatur { $code }
spelling-unreadable = das unlesbare Zeichen { $code }
spelling-defanged = den Platzhalter { $signs }
spelling-not-searched = { $target } enthält { $character }, was vom Kopieren herrühren kann. Nach einer anderen Schreibweise haben wir nicht gesucht. Unsere Antwort besagt daher nicht, ob Daten der gemeinten Person gespeichert sind. Bitte prüfen Sie die Schreibweise.
spelling-not-preserved = { $target } enthält { $character }, was vom Kopieren herrühren kann. Daten unter einer anderen Schreibweise werden nicht gesichert. Bitte prüfen Sie die Schreibweise.

## storage: States when the records of an answer were stored.

storage-unknown = unbekannt
storage-storage-late = später gespeichert
storage-storage-suspect = möglicherweise gefälscht
storage-start-last-confirmation-end = Beginn, zuletzt gemeldete Zeit und Ende einer Telefonnummer können aus anderen Meldungen des Dienstes stammen. Ich bescheinige nicht, wann diese erfolgt sind.

## storage, statement: The certificate's statements about when records were stored.

storage-statement-prompt = Datensätze, die die Systeme des Anbieters zur Zeit der Nutzung oder Änderung oder kurz danach gespeichert haben, das heißt binnen zwei Stunden: { $count }.
storage-statement-late = Datensätze, die erst später gespeichert wurden, etwa durch einen Import aus einem anderen System: { $count }. Die Tabellen kennzeichnen sie mit „später gespeichert“. Ihre Zeiten hat der Dienst des Anbieters bei der Übergabe angegeben. Ich bescheinige nicht, dass sie zu diesen Zeiten aufgezeichnet wurden.
storage-statement-suspect = Datensätze, die möglicherweise gespeichert wurden, als Unbefugte Datensätze hinzufügen konnten: { $count }. Die Tabellen kennzeichnen sie mit „möglicherweise gefälscht“. Ich bescheinige nicht, dass sie vom Dienst des Anbieters stammen.
storage-statement-unknown = Datensätze, bei denen diese Antwort nicht zeigt, wie bald sie gespeichert wurden: { $count }. Ich bescheinige nicht, dass sie zu den angegebenen Zeiten aufgezeichnet wurden.

## unsearched: Tells an authority which stored records a search could not look at.

unsearched-phone = Telefonnummern, gemeldet für Zeiten zwischen
unsearched-ip = IP-Adressen, erfasst zwischen
unsearched-and = und
unsearched-no-tokens = sie sind so gespeichert, dass sie nur über das Konto abrufbar sind
unsearched-keys-due = ihre Löschung steht bevor
unsearched-they-stored-outside-time = sie wurden außerhalb des durchsuchten Zeitraums gespeichert
unsearched-remedy = Wenn Sie das Konto benennen können, senden Sie uns bitte eine Anordnung dazu.
unsearched-could-not-search-some = Folgende Daten konnten wir ganz oder teilweise nicht durchsuchen, sodass uns ein Konto entgangen sein kann:
unsearched-found-nobody-records-could = In den Daten, die wir durchsuchen konnten, haben wir niemanden gefunden. Wir können nicht erklären, dass uns keine solchen Daten vorliegen, weil wir folgende Daten ganz oder teilweise nicht durchsuchen konnten:

## user_notice: The text that tells a user of an order for their records, with its reason and the
## means of redress (Regulation (EU) 2022/2065, Article 10(5)).

user_notice-subject = Eine Behörde hat Daten zu Ihrem Konto angefordert
user_notice-and = {" "}und{" "}

user_notice-body =
    Wir haben eine Anordnung erhalten, Daten zu Ihrem Konto herauszugeben. Sie stammt von dieser Stelle: { $authority } ({ $forum }). Sie trägt das Aktenzeichen „{ $reference }“ und nennt diese Rechtsgrundlage: { $basis }.

    Wir haben die Anordnung geprüft und die Herausgabe folgender Daten freigegeben, soweit sie uns vorlagen und von der Anordnung erfasst waren: { $kinds }.

    Möglicherweise können Sie die Anordnung vor den Gerichten des Staates anfechten, der sie erlassen hat. Dafür können Fristen gelten; lassen Sie sich daher bald rechtlich beraten. Sie können die Stelle unter Angabe des Aktenzeichens nach ihren Gründen fragen. Sie können sich auch bei Ihrer Datenschutzbehörde beschweren.

user_notice-kind-phone = Telefonnummern
user_notice-kind-ip = IP-Adressen

## users: The successive users of one account id.

users-until = { $user } dieser Kontokennung, bis zu ihrer Löschung am { $until }:
users-after = { $user } dieser Kontokennung, nach ihrer Löschung am { $after }:
users-between = { $user } dieser Kontokennung, zwischen ihren Löschungen am { $after } und am { $until }:
users-different-people = Die Kennung eines gelöschten Kontos kann erneut verwendet werden. Vor und nach einer Löschung kann sie verschiedenen Personen gehört haben.
users-user = Nutzer

## last_address: What was searched for an order for the last IP address.

last_address-heading = IP-Adresse, zuletzt erfasst in { $place }: { $address }
last_address-last-used = Zuletzt benutzt: { $login }.
last_address-searched = { $search } galt der im Rechtsraum { $place } zuletzt erfassten Adresse, bis einschließlich der Minute { $cutoff } UTC. Keine dieser beiden Zeiten ist eine Nutzungszeit.
last_address-none = { $search } hat im Rechtsraum { $place } keine letzte Adresse dieses Kontos ergeben.
last_address-unasked = In unseren Systemen in { $places } konnten wir die letzte Adresse dieses Kontos nicht abfragen. Dort kann eine spätere Nutzung gespeichert sein.
last_address-only-where-found = Eine spätere Nutzung dieses Kontos kann in { $places } gespeichert sein. Wir haben seine letzte Adresse nur dort gesucht, wo unsere Suche es gefunden hat.
last_address-kind = Letzte IP-Adresse
last_address-up-to = bis { $cutoff }
