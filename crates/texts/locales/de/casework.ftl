### Die Sätze zum Umfang einer Anordnung und die Begleittexte einer Antwort.
### Die englische Datei erklärt, wo ein Text erscheint und welche Werte er enthält.

## parcel: The text that accompanies an encrypted answer.

parcel-receipt-request = Bitte bestätigen Sie den Empfang, indem Sie auf unsere E-Mail mit diesem Code antworten:

## scope: What a letter says about an order's scope.

scope-other-targets = Zu den übrigen darin genannten Kennungen antworten wir gesondert.
scope-same-targets = Unsere weiteren Antworten auf diese Anordnung können dieselben Kennungen betreffen.
scope-no-inference = Diese Ablehnung besagt nicht, ob oder wo zu einer dieser Kennungen Daten gespeichert sind.
scope-reply-concerns-following-identifiers = Diese Antwort betrifft folgende Kennungen aus Ihrer Anordnung:
scope-covers-only-records-keep = Sie umfasst nur die Daten, die wir in folgendem Rechtsraum aufbewahren:
scope-phone = Telefonnummern
scope-ip = IP-Adressen
scope-period-checked = Geprüft haben wir die Zeit von { $from } bis vor { $to } ({ $kinds }).

## confirmation: The letter that confirms a preservation.

confirmation-subject = Ihre Anordnung zur Sicherung von Daten
confirmation-preserved = Wir sichern etwaige Datensätze ({ $kinds }), die wir bis zum { $stored } gespeichert hatten und noch besitzen, zu den folgenden Kennungen: { $subjects }. Die Sicherung dauert bis zum { $until }. Wenn Sie sie länger benötigen, teilen Sie uns das bitte vorher mit.
confirmation-by-search = Bei einer Telefonnummer oder einer IP-Adresse umfasst sie die Konten, die unsere Suche dazu gefunden hat.
confirmation-unprotected = Wir konnten zu den folgenden Kennungen keine Datensätze sichern oder können nicht bestätigen, dass alle gesichert sind: { $subjects }. Solche Datensätze können gelöscht werden.
confirmation-no-disclosure = Dieses Schreiben gibt keine Daten heraus und bestätigt nicht, dass es welche gibt. Für die Herausgabe ist eine eigene Anordnung nötig.
confirmation-until = Unsere Sicherung der Daten dauert bis zum { $until }, sofern sie nicht verlängert wird.
