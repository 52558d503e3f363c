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
