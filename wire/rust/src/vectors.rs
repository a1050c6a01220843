// SPDX-License-Identifier: Apache-2.0
//! Reads wire/vectors, which every codec of the wire protocol has to reproduce.

use std::path::Path;

#[derive(Debug)]
pub struct Vector(Vec<(String, String)>);

pub fn read(file: &str) -> Vec<Vector> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../vectors");
    let text = std::fs::read_to_string(folder.join(file)).expect("the vectors are there");
    let mut vectors = vec![Vector(Vec::new())];
    for line in text.lines().filter(|line| !line.starts_with('#')) {
        if line.is_empty() {
            vectors.push(Vector(Vec::new()));
            continue;
        }
        let (name, value) = line.split_once(' ').unwrap_or((line, ""));
        let fields = &mut vectors.last_mut().expect("one is open").0;
        fields.push((name.to_owned(), value.trim().to_owned()));
    }
    vectors.retain(|vector| !vector.0.is_empty());
    vectors
}

impl Vector {
    pub fn find(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(field, _)| field == name).map(|(_, value)| value.as_str())
    }

    pub fn text(&self, name: &str) -> &str {
        self.find(name).unwrap_or_else(|| panic!("no {name} in {self:?}"))
    }

    pub fn number(&self, name: &str) -> u64 {
        let text = self.text(name);
        match text.strip_prefix("0x") {
            Some(digits) => u64::from_str_radix(digits, 16).expect("hexadecimal"),
            None => text.parse::<i128>().expect("decimal") as u64,
        }
    }

    /// Hexadecimal; blanks mean nothing, `HH*N` is the byte HH repeated N times.
    pub fn bytes(&self, name: &str) -> Vec<u8> {
        let mut bytes = Vec::new();
        for word in self.text(name).split_whitespace() {
            let (digits, times) = word.split_once('*').unwrap_or((word, "1"));
            let once = (0..digits.len())
                .step_by(2)
                .map(|i| u8::from_str_radix(&digits[i..i + 2], 16).expect("hexadecimal"));
            bytes.append(&mut Vec::from_iter(once).repeat(times.parse().expect("decimal")));
        }
        bytes
    }
}
